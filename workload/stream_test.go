package workload_test

import (
	"testing"
	"time"

	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/workload"
)

func TestSubscribers(t *testing.T) {
	// afterRestart returns servers of which n3 treats subscribers differently once it has been killed.
	afterRestart := func(r reply) func(*front, command) reply {
		return func(f *front, c command) reply {
			if c.Do == "fetch" && f.node.Name() == "n3" && f.node.Boot() > 1 {
				return r
			}
			return f.apply(c)
		}
	}
	for _, c := range []struct {
		name, want string
		serve      func(*front, command) reply
	}{
		{name: "only the leader serves", serve: func(f *front, c command) reply { return f.unlessLeader(c, reply{Leader: "n1"}) }},
		{name: "a server has nothing more", want: "a subscriber falls silent", serve: afterRestart(reply{})},
		{name: "a server turns them away", want: "a subscriber falls silent", serve: afterRestart(reply{Failure: "no index"})},
		{name: "the last change waits for the next", want: "a subscriber falls silent", serve: func(f *front, c command) reply {
			r := f.apply(c)
			if f.node.Boot() > 1 && len(r.Changes) > 0 {
				r.Changes = r.Changes[:len(r.Changes)-1]
			}
			return r
		}},
		{name: "a slow subscriber overflows a buffer", want: "a subscriber misses a change", serve: func(f *front, c command) reply {
			r := f.apply(c)
			if c.From > 1 && len(r.Changes) > 100 {
				r.Changes = r.Changes[len(r.Changes)-100:]
			}
			return r
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			wantVerdict(t, 8, c.want, func(w *faultline.World) {
				opt := withoutFailover
				opt.Within = 30 * time.Second
				workload.Add(w, opt, addFronts(w, c.serve).stream())
				w.Faults(nil)
				w.Script(killOf("n3"))
			})
		})
	}
}

func TestAtLeastOnce(t *testing.T) {
	for isAllowed, want := range map[bool]string{true: "", false: "a subscriber gets a change again"} {
		wantVerdict(t, 2, want, func(w *faultline.World) {
			stream := addFronts(w, func(f *front, c command) reply {
				if f.node.Boot() > 1 {
					c.From = max(c.From-4, 1)
				}
				return f.apply(c)
			}).stream()
			stream.AtLeastOnce = isAllowed
			workload.Add(w, withoutFailover, stream)
			w.Faults(nil)
			w.Script(killOf("n3"))
		})
	}
}
