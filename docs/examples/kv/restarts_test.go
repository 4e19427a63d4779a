package kv

import (
	"fmt"
	"slices"
	"testing"

	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/simdisk"
)

const restart = "a restart keeps what the log says is on disk"

// withRestarts adds a check that opens the log of a server as after a power loss.
func withRestarts(bugs Bugs, build func(w *faultline.World)) func(w *faultline.World) {
	return func(w *faultline.World) {
		build(w)
		w.Restarts(restart, func(n *faultline.Node, disk *simdisk.Volume) error {
			s, ok := running(n)
			if !ok || s.log.writing || len(s.log.records) > 0 {
				return nil // others rely on nothing that is not written yet
			}
			again, err := OpenLog(disk, bugs)
			switch {
			case err != nil:
				return err
			case again.Term != s.log.Term || again.Vote != s.log.Vote:
				return fmt.Errorf("the vote for %q in term %d is lost", s.log.Vote, s.log.Term)
			case !slices.Equal(again.Entries, s.log.Entries):
				return fmt.Errorf("%d of %d entries are left", len(again.Entries), len(s.log.Entries))
			}
			return nil
		})
	}
}

// TestRestarts finds each bug of the log in the first seeds, and none without them.
func TestRestarts(t *testing.T) {
	for _, bugs := range []Bugs{{}, {AckBeforeSync: true}, {NoDirSync: true}, {RetryFailedSync: true}, {AppendAfterTear: true}, {ForgetVote: true}} {
		t.Run(fmt.Sprintf("%+v", bugs), func(t *testing.T) {
			seeds := uint64(2) // as the manual says
			if bugs == (Bugs{}) {
				seeds = 20
			}
			for seed := range seeds {
				out, err := faultline.Once(options(), seed+1, withRestarts(bugs, setup(bugs, Faults())))
				if err != nil {
					t.Fatal(err)
				}
				if out.Failure == nil || out.Failure.Check != restart {
					continue
				}
				if bugs == (Bugs{}) {
					t.Fatalf("seed %d fails without a bug: %s", seed+1, out.Failure.Message)
				}
				t.Logf("seed %d: %s", seed+1, out.Failure.Message)
				return
			}
			if bugs != (Bugs{}) {
				t.Errorf("not found by %d seeds", seeds)
			}
		})
	}
}
