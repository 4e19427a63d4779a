package diagnose

import (
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/kernel/fact"
)

func TestStaleWrites(t *testing.T) {
	// Each access has its request, r or w, its table, and its lines.
	for accesses, want := range map[string]string{
		"1 r t load set:1 put, 2 w t delete, 1 w t save set:2 put": "[load set:1] [save set:2]",
		"1 r t load, 2 w t delete, 1 w t update, 1 w t insert":     "[load] [update]",
		"1 r t load, 2 w other delete, 1 w t save":                 "",
		"1 r t load, 2 r t load, 1 w t save":                       "",
		"1 r t load, 2 w t delete, 1 r t reload, 1 w t save":       "",
	} {
		var all []access
		for text := range strings.SplitSeq(accesses, ",") {
			words := strings.Fields(text)
			uses := fact.Access{Changes: words[1] == "w", Objects: []fact.Object{{Name: words[2]}}}
			all = append(all, access{uses, actor{node: words[0]}, words[3:]})
		}
		if got := staleWrites(all); got != want {
			t.Errorf("%s: got %q, want %q", accesses, got, want)
		}
	}
}
