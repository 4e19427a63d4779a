package migrate

import (
	"testing"

	"github.com/hmdsefi/faultline/internal/finding"
)

const (
	neverEnds = "the test has not ended after # of virtual time"
	tooBusy   = "the run needed more than # events"
)

func TestSite(t *testing.T) {
	for _, c := range []struct{ kind, site, want string }{
		{"limit", neverEnds, finding.HangSite},
		{"limit", tooBusy, tooBusy}, // a system's run still fails in these words
		{"user", neverEnds, neverEnds},
	} {
		if got := Site(c.kind, c.site); got != c.want {
			t.Errorf("the site %q of a failure of kind %s becomes %q, want %q", c.site, c.kind, got, c.want)
		}
	}
}

func TestEntry(t *testing.T) {
	for _, c := range []struct {
		class           finding.Class
		signature, want string
	}{
		{finding.Hang, "limit | " + neverEnds + " | wait() | @91cc", "limit | hang | wait() | @91cc"},
		{finding.Hang, "limit | " + tooBusy, "limit | hang"},
		{finding.OfRun, "TestA | limit | " + tooBusy, "TestA | limit | " + tooBusy},
		{finding.Order, "TestA | " + neverEnds, "TestA | " + neverEnds},
	} {
		if got := Entry(c.class, c.signature); got != c.want {
			t.Errorf("%q becomes %q, want %q", c.signature, got, c.want)
		}
	}
}
