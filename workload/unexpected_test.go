package workload_test

import (
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/workload"
)

// failsAfterRestart returns a store whose n3 responds to reads with an error for a second after its restart.
// Only the error "internal" is unexpected.
func failsAfterRestart(text string) func(*faultline.World) {
	return func(w *faultline.World) {
		keys := addFronts(w, func(f *front, c command) reply {
			if f.node.Boot() > 1 && f.now() < 3*time.Second && isRead(c) {
				return reply{Failure: text}
			}
			return f.apply(c)
		}).keys()
		get := keys.Get
		keys.Get = func(c workload.Call, key string) (string, error) {
			value, err := get(c, key)
			if err != nil && err.Error() == "internal" {
				err = workload.Unexpected(err)
			}
			return value, err
		}
		workload.Add(w, withoutFailover, keys)
		w.Faults(nil)
		w.Script(fault.Fault{Kind: fault.Kill, At: 2 * time.Second, For: time.Millisecond, Target: fault.Target{Nodes: []string{"n3"}}})
	}
}

func TestOtherErrorsAreExpected(t *testing.T) {
	wantVerdict(t, 3, "", failsAfterRestart("unavailable"))
}

func TestUnexpectedErrorNamesItsResponse(t *testing.T) {
	const says = `faultline: a server responds with an unexpected error: n3 responded to get\(\w+\) with the error internal at .*\(recovery_test.go:\d+\)`
	wantStory(t, says, failsAfterRestart("internal"))
}
