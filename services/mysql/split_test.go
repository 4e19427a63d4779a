package mysql

import (
	"slices"
	"testing"

	"github.com/hmdsefi/faultline/internal/runner/sqlnode"
	"github.com/hmdsefi/faultline/internal/runner/world/services"
)

// The server knows nothing of what the client removes, and no statement continues in the next query.
func TestQueriesOfAToolAreSplitAsByTheServer(t *testing.T) {
	const first, second = "\ufeffSELECT 1; SELECT 'a;", "b';\nDELIMITER $$\nSELECT 2$$"
	queries := []services.Span{{End: len(first)}, {Begin: len(first) + len("b';"), End: len(first + second)}}
	script := sqlnode.Script{SQL: first + second, Tool: &services.Sending{Queries: queries}}
	var got []string
	for _, s := range splittersOf(script) {
		for begin, end, ok := s.next(); ok; begin, end, ok = s.next() {
			got = append(got, script.SQL[begin:end])
		}
	}
	if want := []string{"\ufeffSELECT 1", "SELECT 'a;", "DELIMITER $$\nSELECT 2$$"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
