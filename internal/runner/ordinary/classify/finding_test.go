package classify

import (
	"testing"

	"github.com/hmdsefi/faultline/kernel"
)

func TestHeadlineQuotesTheUnexpectedError(t *testing.T) {
	f := &kernel.Failure{Message: "Received unexpected error:", Facts: &kernel.Facts{Reason: "timed out"}}
	if got, want := headline(f), "Received unexpected error: timed out"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
