package postmortem

import (
	"testing"

	"github.com/hmdsefi/faultline/artifact"
)

// An explanation that is based on more runs is worth another artifact.
func TestHasMoreDetail(t *testing.T) {
	less, more := &artifact.Why{Reasons: make([]artifact.Reason, 1)}, &artifact.Why{Reasons: make([]artifact.Reason, 2)}
	if !hasMoreDetail(more, less) || !hasMoreDetail(less, nil) || hasMoreDetail(less, more) || hasMoreDetail(less, less) || hasMoreDetail(nil, nil) {
		t.Error("only more reasons than before count as more detail")
	}
}
