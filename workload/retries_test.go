package workload_test

import (
	"testing"
	"time"

	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/workload"
)

// withRequestIDs returns workloads that send the ID of each write in the field Old.
func withRequestIDs(s *store) map[string]workload.Workload {
	write := func(c workload.Call, do, key, value string) error {
		_, err := s.call(c, command{Do: do, Key: key, Value: value, Old: c.RequestID})
		return err
	}
	keys, counter, log := s.keys(), s.counter(), s.log()
	keys.Delete, keys.CompareAndSwap = nil, nil
	keys.Put = func(c workload.Call, key, value string) error { return write(c, "put", key, value) }
	counter.Increment = func(c workload.Call) error { return write(c, "increment", "", "") }
	log.Append = func(c workload.Call, entry string) error { return write(c, "append", "", entry) }
	return map[string]workload.Workload{"keys": keys, "counter": counter, "log": log}
}

func TestRepeatedRequests(t *testing.T) {
	const window = 2 * time.Minute
	for _, c := range []struct {
		name string
		// forgets reports whether the server no longer knows a request that some server has applied.
		forgets func(f *front, by string, at time.Duration) bool
		window  time.Duration
		isWrong bool
	}{
		{name: "never", forgets: func(*front, string, time.Duration) bool { return false }},
		{name: "after the window", window: window, forgets: func(f *front, _ string, at time.Duration) bool { return f.now() > at+window }},
		{name: "after a short window", window: time.Second, forgets: func(f *front, _ string, at time.Duration) bool { return f.now() > at+time.Second }},
		{name: "at another server", isWrong: true, forgets: func(f *front, by string, _ time.Duration) bool { return by != f.node.Name() }},
		{name: "in a restart", isWrong: true, forgets: func(f *front, _ string, at time.Duration) bool { return f.node.Boot() > 1 && at < 2*time.Second }},
		{name: "within the window", window: window, isWrong: true, forgets: func(f *front, _ string, at time.Duration) bool { return f.now() > at+5*time.Second }},
	} {
		for _, name := range []string{"keys", "counter", "log"} {
			t.Run(c.name+"/"+name, func(t *testing.T) {
				got := failureOf(t, 2, func(w *faultline.World) {
					by, at := map[string]string{}, map[string]time.Duration{}
					s := addFronts(w, func(f *front, request command) reply {
						id := request.Old
						if by[id] != "" && !c.forgets(f, by[id], at[id]) {
							return reply{}
						}
						r := f.apply(request)
						if id != "" {
							by[id], at[id] = f.node.Name(), f.now()
						}
						if id != "" && len(by)%5 == 0 {
							return silence
						}
						return r
					})
					opt := withoutFailover
					opt.Within = 10 * time.Second
					workload.Add(w, opt, workload.Deduplicated(withRequestIDs(s)[name], c.window))
					w.Faults(nil)
					w.Script(killOf("n3"))
				})
				if (got != "") != c.isWrong {
					t.Errorf("the failure is %q", got)
				}
			})
		}
	}
}
