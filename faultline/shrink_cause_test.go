package faultline

import (
	"errors"
	"net/http"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/kernel"
)

func faultOnN1(kind fault.Kind, at, lasts time.Duration) fault.Fault {
	return fault.Fault{Kind: kind, At: at, For: lasts, Target: fault.Target{Nodes: []string{"n1"}}}
}

// faultsLeft returns the faults that shrinking leaves of a failing setup.
func faultsLeft(t *testing.T, opt Options, setup func(*World)) []fault.Fault {
	t.Helper()
	out, err := Record(opt, 1, setup)
	if err != nil || out.Failure == nil || out.Failure.Kind == kernel.KindMisuse {
		t.Fatal(err, out.Failure)
	}
	small, err := Shrink(t, opt, out.Schedule, setup)
	if err != nil || small.Schedule == nil {
		t.Fatal(err, small.Note)
	}
	return small.Schedule.Faults
}

// A healthy server needs longer to start than the check allows. So a shorter run fails without the kill,
// but for another reason.
func TestShrinkingKeepsTheCauseOfALivenessFailure(t *testing.T) {
	left := faultsLeft(t, Options{Duration: 20 * time.Second, QuietFor: 5 * time.Second}, func(w *World) {
		starts, up := 0, false
		w.Server("n1", func(n *Node) kernel.Handler {
			if starts++; starts == 1 {
				n.AfterFunc(5*time.Second, func() { up = true })
			}
			return kernel.Idle{}
		})
		w.Script(faultOnN1(fault.Kill, time.Second, time.Second))
		w.Eventually("it has started", 4*time.Second, func() error {
			if !up {
				return errors.New("it is not up")
			}
			return nil
		})
	})
	if len(left) != 1 {
		t.Errorf("the faults %v are left, want the kill", left)
	}
}

// A shorter run fails without the kill, because it ends before the job is done.
func TestShrinkingKeepsTheCauseOfAFinalFailure(t *testing.T) {
	left := faultsLeft(t, Options{Duration: 20 * time.Second, QuietFor: 5 * time.Second}, func(w *World) {
		jobs := 0
		var server *Node
		w.Server("n1", func(n *Node) kernel.Handler {
			server = n
			return kernel.Idle{}
		})
		w.Client("c1", func(c *Client) {
			for n := range c.Operations() {
				if c.Sleep(time.Second); n == 3 {
					jobs++
					server.AfterFunc(3*time.Second, func() { jobs-- })
				}
			}
		})
		w.Script(faultOnN1(fault.Kill, 5*time.Second, time.Second))
		w.Final("all jobs are done", func() error {
			if jobs > 0 {
				return errors.New("one is not")
			}
			return nil
		})
	})
	if len(left) != 1 {
		t.Errorf("the faults %v are left, want the kill", left)
	}
}

// A worker does its job after three seconds, unless it was killed. A run that ends before then fails without
// the kill, whichever kind of check looks at the job, and so does a run without the operation that orders it.
func TestShrinkingKeepsTheCauseForEveryCheck(t *testing.T) {
	const check = "the job is done"
	for name, add := range map[string]func(w *World, holds func() error){
		"final": func(w *World, holds func() error) { w.Final(check, holds) },
		"a client at the end": func(w *World, holds func() error) {
			w.Client("c2", func(c *Client) {
				c.Sleep(w.parts.Plan.End - time.Millisecond)
				if err := holds(); err != nil {
					w.Fail(check, "%v", err)
				}
			})
		},
	} {
		t.Run(name, func(t *testing.T) {
			left := faultsLeft(t, Options{Duration: 10 * time.Second}, func(w *World) {
				problem := errors.New("it is not")
				server := w.Server("n1", func(*Node) kernel.Handler { return kernel.Idle{} })
				w.Client("c1", func(c *Client) {
					for n := range c.Operations() {
						if c.Sleep(time.Second); n == 1 {
							server.AfterFunc(3*time.Second, func() { problem = nil })
						}
					}
				})
				w.Script(faultOnN1(fault.Kill, 2*time.Second, time.Second))
				add(w, func() error { return problem })
			})
			if len(left) != 1 {
				t.Errorf("the faults %v are left, want the kill", left)
			}
		})
	}
}

// The pause only moves the second request to where the kill hits it.
func TestShrinkingRemovesAFaultThatOnlyMovesARequest(t *testing.T) {
	if testing.Short() {
		t.Skip("builds a test binary with the simulated runtime")
	}
	ContinueSimulated(t)
	opt := Options{Duration: time.Minute, ShrinkBudget: time.Minute}
	left := faultsLeft(t, opt, func(w *World) {
		open := 0
		w.GoServer("n1", func(*Node) {
			panic(http.ListenAndServe(":80", http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
				if r.URL.Path == "/second" {
					open++
					time.Sleep(20 * time.Millisecond)
					open--
				}
			})))
		})
		w.GoClient("c1", func(*Client) {
			for _, path := range []string{"/first", "/second"} {
				time.Sleep(10 * time.Second)
				if resp, err := http.Post("http://n1"+path, "", nil); err == nil {
					_ = resp.Body.Close()
				}
			}
		})
		w.Script(faultOnN1(fault.Pause, 9*time.Second, 6*time.Second), faultOnN1(fault.Kill, 25*time.Second+15*time.Millisecond, time.Second))
		w.Final("requests are finished", func() error {
			if open > 0 {
				return errors.New("one is half done")
			}
			return nil
		})
	})
	if len(left) != 1 || left[0].Kind != fault.Kill {
		t.Errorf("the faults %v are left, want the kill", left)
	}
}
