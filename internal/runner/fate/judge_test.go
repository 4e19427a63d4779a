package fate

import (
	"testing"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/internal/finding"
)

func TestMajorityIsOfMembers(t *testing.T) {
	for _, c := range []struct {
		name    string
		members int
		holders []string
		want    finding.Fate
	}{
		{"two of three members", 3, []string{"n1", "n2"}, ""},
		{"one of three members", 3, []string{"n1"}, finding.Minority},
		{"two of five members", 5, []string{"n1", "n2"}, finding.Minority},
	} {
		var v value
		for _, node := range c.holders {
			v.sightings = append(v.sightings, sighting{kind: artifact.ValueSynced, node: node})
		}
		q := inquiry{Follower: &Follower{disks: disks{showsValues: true}}}
		q.Servers, q.Members = []string{"n1", "n2", "n3", "s1", "s2"}, c.members
		q.confirmed.from, q.confirmed.order = "n1", 1
		if got := q.earlyConfirmation(&v); got != c.want {
			t.Errorf("%s: the fate is %q, want %q", c.name, got, c.want)
		}
	}
}
