package report

import (
	"testing"

	"github.com/hmdsefi/faultline/internal/finding"
)

func TestPartitionIsCalledPartition(t *testing.T) {
	h := Heading{Trigger: finding.FailedCall, IsPartition: true, Title: "a is stale"}
	if got, want := h.String(), "partition: a is stale"; got != want {
		t.Errorf("the heading is %q, want %q", got, want)
	}
}
