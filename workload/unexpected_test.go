package workload_test

import (
	"errors"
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
	const says = `faultline: a server responds with an unexpected error: n3 responded to get\(\w+\) with the error internal at .*\(front_test.go:\d+\)`
	wantStory(t, says, failsAfterRestart("internal"))
}

func TestUnexpectedErrorOfASubscription(t *testing.T) {
	wantStory(t, `faultline: a server responds with an unexpected error: n3 responded to subscribe`, func(w *faultline.World) {
		stream := addFronts(w, (*front).apply).stream()
		subscribe := stream.Subscribe
		stream.Subscribe = func(c workload.Call, from int64, deliver func(workload.Change)) error {
			if w.Sim().Node(c.Node).Boot() > 1 && w.Sim().Now().Sub(0) < 3*time.Second {
				return workload.Unexpected(errors.New("internal"))
			}
			return subscribe(c, from, deliver)
		}
		workload.Add(w, withoutFailover, stream)
		w.Faults(nil)
		w.Script(fault.Fault{Kind: fault.Kill, At: 2 * time.Second, For: time.Millisecond, Target: fault.Target{Nodes: []string{"n3"}}})
	})
}
