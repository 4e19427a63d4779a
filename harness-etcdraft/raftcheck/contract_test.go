package raftcheck_test

import (
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/harness-etcdraft/raftcheck"
)

// A panic of raft is told as what raft has found. The application is suspected only
// if nobody has looked at what it does.
func TestPanicBlamesNobodyWithoutEvidence(t *testing.T) {
	const lost = "tocommit(9) is out of range [lastIndex(5)]. Was the raft log corrupted, truncated, or lost?"
	for name, c := range map[string]struct {
		off   raftcheck.Set
		wants string
	}{
		"all checks": {0, "look for the mistake in raft first"},
		"some off":   {raftcheck.SetOf(raftcheck.PersistBeforeSend, raftcheck.Limits), "of raft or of the application, because these checks are off: P4 durable before it is sent"},
	} {
		t.Run(name, func(t *testing.T) {
			said := raftcheck.New(raftcheck.Config{Off: c.off}).Node(1).Panicked(lost).Error()
			for _, want := range []string{lost, "counts entries as replicated to this node that are not in its log", c.wants} {
				if !strings.Contains(said, want) {
					t.Errorf("%q is not in %q", want, said)
				}
			}
			for _, blame := range []string{"acknowledged what was not durable", "its log was cut", "makes raft panic"} {
				if strings.Contains(said, blame) {
					t.Errorf("%q blames the node: %q", blame, said)
				}
			}
		})
	}
}

func TestPanicHasNoAddress(t *testing.T) {
	const text = "Voters:[]uint64{0x1}, AutoLeave:(*bool)(0xc000012345)"
	said := raftcheck.New(raftcheck.Config{}).Node(1).Panicked(text).Error()
	if want := "Voters:[]uint64{0x1}, AutoLeave:(*bool)(…)"; !strings.Contains(said, want) {
		t.Errorf("%q is not in %q", want, said)
	}
}
