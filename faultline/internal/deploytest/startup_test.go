//go:build linux

package deploytest

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/cryptotest"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/simdisk"
)

func migrator(w *faultline.World, name string, args ...string) *faultline.Command {
	return w.Command(name, "./testdata/migrator", args...).Ready(faultline.Answers(8080, "/"))
}

// asker adds a client that passes each answer of the migrator called a to a function.
func asker(w *faultline.World, got func(answer string)) {
	w.GoClient("client", func(c *faultline.Client) {
		for range c.Operations() {
			op := c.Invoke("get", nil)
			if resp, err := (&http.Client{Timeout: time.Second}).Get("http://a:8080/"); err == nil {
				answer, _ := io.ReadAll(resp.Body)
				_ = resp.Body.Close()
				op.OK(string(answer))
				got(string(answer))
			}
			time.Sleep(time.Second)
		}
	})
}

func TestRunCountsFromReadiness(t *testing.T) {
	faultline.ContinueSimulated(t)
	var answers []time.Duration
	out, err := faultline.Record(faultline.Options{Duration: 4 * time.Second, ColdStarts: 100}, 1, func(w *faultline.World) {
		answers = nil
		asker(w, func(string) { answers = append(answers, w.Sim().Now().Sub(0).Truncate(time.Second)) })
		migrator(w, "a").StartAfter(migrator(w, "b").Nodes()...)
		w.Script(fault.Fault{Kind: fault.Kill, At: 2500 * time.Millisecond, Target: on("b")})
	})
	if err != nil || out.Failure != nil {
		t.Fatal(err, out.Failure)
	}
	const ready = 11 * time.Second // two migrations in turn
	if s := out.Schedule; s.Ready != ready || s.Quiet != ready+3*time.Second || out.Result.Time.Sub(0) != ready+4*time.Second ||
		s.Faults[0].At != ready+2500*time.Millisecond || len(answers) != 4 || answers[0] != ready {
		t.Errorf("the answers came at %v, and the schedule is %s", answers, s.Encode())
	}
}

// Most seeds begin from the disks of one first start, unless the setup depends on the seed.
func TestFirstStartIsReused(t *testing.T) {
	t.Setenv("FAULTLINE_CHECK_DETERMINISM", "1")
	faultline.ContinueSimulated(t)
	for _, draws := range []bool{false, true} {
		migrated, keys := map[bool]int{}, map[string]bool{}
		setup := func(w *faultline.World) {
			if migrator(w, "a"); draws {
				w.Draw("size", 1, 3)
			}
			asker(w, func(answer string) {
				key, reused := strings.CutPrefix(answer, "false ")
				if migrated[!reused]++; reused {
					keys[key] = true
				}
			})
			w.Final("one first start is shared", func() error {
				if len(keys) > 1 {
					return fmt.Errorf("the seeds have found %d keys", len(keys))
				}
				return nil
			})
		}
		t.Run(fmt.Sprint("draws=", draws), func(t *testing.T) { faultline.Run(t, faultline.Options{Seeds: 20, Duration: time.Second}, setup) })
		if reuses := migrated[false] > migrated[true] && len(keys) == 1; migrated[true] == 0 || reuses == draws {
			t.Errorf("draws %t: the answers by whether the process has migrated are %v, with %d reused keys", draws, migrated, len(keys))
		}
	}
}

// The migrator syncs nothing, so a power loss takes its key, also if the key is of a reused start.
func TestReusedStartIsNotSynced(t *testing.T) {
	faultline.ContinueSimulated(t)
	var answers []string
	out, err := faultline.Once(faultline.Options{Duration: 12 * time.Second, ColdStarts: -1}, 1, func(w *faultline.World) {
		answers = nil
		migrator(w, "a")
		asker(w, func(answer string) { answers = append(answers, answer) })
		w.Faults(nil)
		w.Script(fault.Fault{Kind: fault.PowerLoss, At: 1500 * time.Millisecond, For: time.Second, Target: on("a"), Profile: simdisk.LoseAll.String()})
	})
	if err != nil || out.Failure != nil {
		t.Fatal(err, out.Failure)
	}
	if !strings.HasPrefix(answers[0], "false ") || !strings.HasPrefix(answers[len(answers)-1], "true ") {
		t.Errorf("want a reused start, and a migration after the power loss; the answers are %.8q", answers)
	}
}

// Seeds begin from empty disks where the disks of the first start would change what they test.
func TestFirstStartIsNotReused(t *testing.T) {
	faultline.ContinueSimulated(t)
	for name, change := range map[string]func(*faultline.Command){
		"random file":  func(c *faultline.Command) { c.File("/token", rand.Text()) },
		"no restart":   func(c *faultline.Command) { c.NeverRestart() },
		"starts once":  func(c *faultline.Command) { c.Env("MODE=once") },
		"varied start": func(*faultline.Command) {},
	} {
		t.Run(name, func(t *testing.T) {
			answered := map[uint64]bool{}
			faultline.Run(t, faultline.Options{Seeds: 2, Duration: time.Second, ColdStarts: -1, VaryStart: name == "varied start"}, func(w *faultline.World) {
				change(migrator(w, "a"))
				asker(w, func(answer string) {
					answered[w.Sim().Seed()] = true // World.Seed would itself prevent the reuse
					if !strings.HasPrefix(answer, "true") {
						w.Fail("each seed migrates", "the answer is %s", answer)
					}
				})
			})
			if len(answered) < 2 {
				t.Errorf("the client got an answer in %d of 2 seeds", len(answered))
			}
		})
	}
}

func TestFirstStartBesideFake(t *testing.T) {
	faultline.ContinueSimulated(t)
	for _, c := range []struct {
		calls    string
		isReused bool
	}{
		{"ALWAYS=", true},
		{"ALWAYS=GET", true},
		{"ALWAYS=POST", false},
		{"FIRST=GET", false},
	} {
		answer := ""
		schedule := &fault.Schedule{Seed: 1, Duration: time.Second}
		out, err := faultline.Replay(faultline.Options{}, schedule, func(w *faultline.World) {
			w.NeverRestart(w.GoServer("fake", func(*faultline.Node) { panic(http.ListenAndServe(":80", nil)) }))
			migrator(w, "a").Env(c.calls)
			asker(w, func(got string) { answer = got })
		})
		if err != nil || out.Failure != nil || !strings.HasPrefix(answer, fmt.Sprint(!c.isReused)) {
			t.Errorf("%+v: the answer is %q; %v, %v", c, answer, err, out.Failure)
		}
	}
}

// A crash loop has few starts, and the same verdict as with a start in each second.
func TestCrashLoop(t *testing.T) {
	faultline.ContinueSimulated(t)
	for _, c := range []struct {
		lease time.Duration
		fails bool
	}{
		{time.Hour, true},
		{45 * time.Second, false},
	} {
		var server *faultline.Node
		kill := fault.Fault{ID: "start-up#1", Kind: fault.Kill, At: time.Second, For: time.Second, Target: on("a")}
		schedule := &fault.Schedule{Seed: 1, Duration: time.Second, Faults: []fault.Fault{kill}}
		out, err := faultline.Replay(faultline.Options{}, schedule, func(w *faultline.World) {
			server = w.GoServer("a", func(n *faultline.Node) {
				if n.Boot() > 1 && w.Sim().Now().Sub(0) < c.lease {
					os.Exit(1)
				}
				time.Sleep(10 * time.Second)
				panic(http.ListenAndServe(":80", nil))
			})
			w.Ready(faultline.Listens(80), server)
		})
		if err != nil || (out.Failure != nil) != c.fails || server.Boot() > 10 {
			t.Errorf("%+v: %d starts; %v, %v", c, server.Boot(), err, out.Failure)
		}
	}
}

// A failure of the shared first start fails the seeds whose own start succeeds.
func TestFailedFirstStart(t *testing.T) {
	faultline.ContinueSimulated(t)
	out, err := faultline.Once(faultline.Options{}, 1, func(w *faultline.World) {
		if w.GoServer("a", func(*faultline.Node) { select {} }); w.Seed() != 1 {
			w.GoServer("b", func(*faultline.Node) { panic("a rare race") })
		}
		w.Ready(func(string) error { return nil })
	})
	if err != nil || out.Failure == nil || !strings.Contains(out.Failure.Message, "a rare race") {
		t.Error(err, out.Failure)
	}
}

// The limit counts from the crash, and a job delays the commands that wait for it.
func TestJobAndLateCrash(t *testing.T) {
	faultline.Run(t, faultline.Options{Seeds: 10, Duration: time.Second, ColdStarts: 100, ReadyWithin: 11 * time.Second}, func(w *faultline.World) {
		job := w.Command("job", "./testdata/migrator").Env("MODE=job").Job()
		migrator(w, "a").StartAfter(job.Nodes()...)
		w.Faults(fault.Default().Only(fault.Kill))
		w.GoClient("client", func(*faultline.Client) {
			if now := w.Sim().Now().Sub(0); now < 10*time.Second {
				w.Fail("a starts after the job", "it is ready at %v", now)
			}
		})
	})
}

// A job that is done takes no faults away from the server. Only an outage of all servers runs it again.
func TestFinishedJobIsSpared(t *testing.T) {
	faultline.ContinueSimulated(t)
	out, err := faultline.Record(faultline.Options{ColdStarts: -1}, 1, func(w *faultline.World) {
		job := w.Command("job", "./testdata/migrator").Env("MODE=job").Job()
		migrator(w, "a").StartAfter(job.Nodes()...)
		servers := fault.Target{Group: "servers"}
		for i := range 10 {
			w.Script(fault.Fault{Kind: fault.Isolate, At: time.Duration(i) * 100 * time.Millisecond, For: time.Millisecond, Target: servers})
		}
		w.Script(fault.Fault{Kind: fault.Outage, At: 2 * time.Second, For: time.Millisecond, Target: servers})
	})
	if err != nil || out.Failure != nil {
		t.Fatal(err, out.Failure)
	}
	for _, f := range out.Schedule.Faults {
		if !slices.Contains(f.Nodes, "a") || slices.Contains(f.Nodes, "job") != (f.Kind == fault.Outage) {
			t.Errorf("%s hits %v", f.ID, f.Nodes)
		}
	}
}

func TestCrashInFirstStart(t *testing.T) {
	setup := func(args ...string) func(*faultline.World) {
		return func(w *faultline.World) {
			migrator(w, "a", args...)
			var last time.Duration
			asker(w, func(string) { last = w.Sim().Now().Sub(0) })
			w.Faults(fault.Default().Only(fault.Kill))
			w.Eventually("a answers", 4*time.Second, func() error {
				if quiet, _ := w.QuietAt(); last < quiet {
					return errors.New("it does not")
				}
				return nil
			})
		}
	}
	opt := faultline.Options{Seeds: 20, QuietFor: 4 * time.Second}
	faultline.ContinueSimulated(t)
	t.Run("correct", func(t *testing.T) { faultline.Run(t, opt, setup()) })
	seed := faultline.ExpectFailure(t, opt, "the system becomes ready", setup("bug"))
	out, _ := faultline.Record(opt, seed, setup("bug"))
	small, err := faultline.Shrink(t, opt, out.Schedule, setup("bug"))
	if err != nil || small.Schedule == nil || len(small.Schedule.Faults) != 1 {
		t.Errorf("shrinking gives %+v, %v", small, err)
	}
}

// A schedule replays exactly, also when the start-up phase has become longer since it was recorded.
func TestReplayAfterStartup(t *testing.T) {
	faultline.ContinueSimulated(t)
	for _, cold := range []int{-1, 100} {
		opt, delay := faultline.Options{ColdStarts: cold}, time.Duration(0)
		setup := func(w *faultline.World) {
			migrator(w, "a")
			w.Ready(func(string) error { time.Sleep(delay); return nil })
			asker(w, func(string) {})
			w.Faults(fault.Default())
		}
		replay := func(s *fault.Schedule) faultline.Outcome {
			cryptotest.SetGlobalRandom(t, s.Seed)
			out, err := faultline.Replay(opt, s, setup)
			if err != nil || out.Failure != nil {
				t.Fatal(err, out.Failure)
			}
			return out
		}
		cryptotest.SetGlobalRandom(t, 7)
		first, _ := faultline.Record(opt, 7, setup)
		if again := replay(first.Schedule); again.Result != first.Result {
			t.Errorf("the replay ends with %+v, not %+v", again.Result, first.Result)
		}
		delay = 20 * time.Second
		late, last := replay(first.Schedule), len(first.Schedule.Faults)-1
		if a, b := first.Schedule, late.Schedule; b.Ready < delay || b.Faults[last].At-b.Ready != a.Faults[last].At-a.Ready || b.Quiet-b.Ready != a.Quiet-a.Ready {
			t.Errorf("the schedule %s has become %s", a.Encode(), b.Encode())
		}
		if again := replay(late.Schedule); again.Result != late.Result {
			t.Errorf("the replay of the later run ends with %+v, not %+v", again.Result, late.Result)
		}
	}
}

func TestNeverReady(t *testing.T) {
	faultline.ContinueSimulated(t)
	for want, setup := range map[string]func(*faultline.World){
		"without any fault\nb waits for a\na is not ready: dial tcp 10.0.0.1:80: connect: connection refused; it listens on [[::]:8080]": func(w *faultline.World) {
			a := migrator(w, "a").Ready(faultline.Listens(80))
			migrator(w, "b").StartAfter(a.Nodes()...)
			w.Faults(fault.Default())
		},
		"a waits for b\nb waits for a": func(w *faultline.World) {
			a, b := migrator(w, "a"), migrator(w, "b")
			a.StartAfter(b.StartAfter(a.Nodes()...).Nodes()...)
		},
		"its readiness check has not returned": func(w *faultline.World) { w.Ready(func(string) error { time.Sleep(time.Hour); return nil }) },
		"the setup calls World.QuietAt":        func(w *faultline.World) { migrator(w, "a"); w.QuietAt() },
	} {
		out, err := faultline.Once(faultline.Options{ColdStarts: 100}, 1, setup)
		if out.Failure != nil && out.Failure.Kind == faultline.KindStartup {
			err = errors.New(out.Failure.Message)
		}
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, %v, want %s", err, out.Failure, want)
		}
	}
}
