package workload

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

// TestSortLikeNames has so many names that a search of the body for each of them would take many minutes.
func TestSortLikeNames(t *testing.T) {
	const count = 300_000
	var want []string
	var body strings.Builder
	body.WriteString(`{"last":"member-c1-1z"`)
	for i := range count {
		want = append(want, fmt.Sprintf("member-c1-%dz", count-i))
		fmt.Fprintf(&body, `,"/kv/%s":{"size":1}`, want[i])
	}
	body.WriteString("}")
	members := slices.Sorted(slices.Values(want))
	if sortLikeNames(members, body.String()); !slices.Equal(members, want) {
		t.Errorf("the members begin with %v, want %v", members[:3], want[:3])
	}
}
