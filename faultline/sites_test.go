//go:build linux

package faultline

import (
	"bufio"
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/searches/sites"
	"github.com/hmdsefi/faultline/internal/runner/world/image"
	"github.com/hmdsefi/faultline/kernel"
)

// siteLab makes the runs of the search of call sites one by one.
type siteLab struct {
	t       *testing.T
	execute run.Executor
}

func newSiteLab(t *testing.T, opt Options, setup func(*World)) siteLab {
	t.Helper()
	opt, err := opt.complete()
	if err != nil {
		t.Fatal(err)
	}
	return siteLab{t, executor(opt, setup)}
}

func (l siteLab) run(phase run.Phase, faults ...fault.Fault) *run.Result {
	l.t.Helper()
	at := &sites.Run{Phase: phase, Faults: faults}
	x := l.execute(run.Config{Seed: 1, Level: kernel.LevelFull, Silent: true, Experiment: at}, time.Time{})
	if x.SetupErr != nil {
		l.t.Fatal(x.SetupErr)
	}
	return x
}

func (l siteLab) trials(phase run.Phase) []fault.Trial {
	l.t.Helper()
	x := l.run(phase)
	if x.Failure != nil {
		l.t.Fatalf("the run without faults fails: %s", x.Failure.Message)
	}
	trials, _ := x.System.Survey.Trials(0, nil)
	return trials
}

// post returns what has come of a request: the status and the body, or the error.
func post(client *http.Client, url string) string {
	resp, err := client.Post(url, "text/plain", strings.NewReader("question"))
	if err != nil {
		return err.Error()
	}
	defer func() { _ = resp.Body.Close() }()
	body, err := io.ReadAll(resp.Body)
	return fmt.Sprint(resp.StatusCode, " ", string(body), " ", err)
}

// frontAndBack is a server that calls another server from two lines, and writes a file. The programs
// note what they see.
func frontAndBack(seen witness, every time.Duration, rules fault.Rules) func(*World) {
	return func(w *World) {
		clear(seen)
		w.GoServer("back", func(n *Node) {
			seen.note("back boots %d", n.Boot())
			panic(http.ListenAndServe(":80", http.HandlerFunc(func(rw http.ResponseWriter, r *http.Request) {
				body, _ := io.ReadAll(r.Body)
				time.Sleep(6 * time.Millisecond)
				seen.note("back gets %s: %v", body, r.Context().Err())
				_, _ = io.WriteString(rw, "answer")
			})))
		})
		w.GoServer("front", func(n *Node) {
			text, err := os.ReadFile("state")
			seen.note("front boots %d with %q %v", n.Boot(), text, err)
			client := &http.Client{Timeout: 4 * time.Second}
			for id := 0; ; id++ {
				time.Sleep(every)
				began := time.Now()
				seen.note("first: %s", post(client, fmt.Sprint("http://back/items/", id)))
				seen.note("second: %s", post(client, fmt.Sprint("http://back/items/", id)))
				seen.note("file: %v", os.WriteFile("state", []byte("whole"), 0o600))
				seen.note("a round takes %v", time.Since(began).Truncate(300*time.Millisecond))
			}
		})
		w.Faults(rules)
	}
}

// Each fault does to a program what its name says, and its schedule replays exactly.
func TestFaultsAtSites(t *testing.T) {
	needsPrograms(t)
	ContinueSimulated(t)
	missing := map[string]string{
		"lose-answer request":     `": EOF`,
		"lose-answer answer":      `": EOF`,
		"hold-long request":       "deadline exceeded",
		"hold request":            "a round takes 300ms",
		"hold write":              "a round takes 300ms",
		"hold-result request":     "a round takes 300ms",
		"cut-answer request":      "second: 200 ans unexpected EOF",
		"cut-request request":     "back gets ques:",
		"try-later http":          "first: 503",
		"too-many-requests http":  "second: 429",
		"no-answer request":       "deadline exceeded",
		"no-space write":          "no space left",
		"io-error truncate":       "input/output error",
		"hang-up-midway request":  "back gets question: " + context.Canceled.Error(),
		"kill write":              `front boots 2 with "" <nil>`,
		"pause write":             "a round takes 3s",
		"kill-peer request":       "connection refused",
		"power-loss write":        "front boots 2",
		"power-loss-peer request": "back boots 2",
	}
	seen := witness{}
	lab := newSiteLab(t, Options{}, frontAndBack(seen, time.Second, append(fault.Default(), fault.BadCalls()...)))
	for _, trial := range lab.trials(run.WorkPhase) {
		x := lab.run(run.WorkPhase, trial.Fault)
		place, _ := x.System.Injector.Place(trial.Fault.ID)
		if !slices.Equal(place.Lines, trial.Place.Lines) {
			t.Errorf("%s is aimed at %v, and strikes %v", trial.Fault.ID, trial.Place, place)
		}
		if key := trial.Name + " " + place.Op; strings.Contains(fmt.Sprint(seen), missing[key]) {
			delete(missing, key)
		}
		schedule, err := fault.ParseSchedule(x.System.Schedule().Encode(), trial.Fault.ID)
		if err != nil {
			t.Fatal(err)
		}
		again := lab.execute(run.Config{Seed: 1, Replay: schedule, Silent: true}, time.Time{})
		if again.End.Hash != x.End.Hash {
			t.Errorf("the replay of %s is another run", trial.Fault.ID)
		}
	}
	for key, want := range missing {
		t.Errorf("no program sees %q after %s", want, key)
	}
}

// distinct returns the distinct values of trials, in order.
func distinct(trials []fault.Trial, of func(fault.Trial) string) (values []string) {
	for _, trial := range trials {
		values = append(values, of(trial))
	}
	slices.Sort(values)
	return slices.Compact(values)
}

func triggerOf(t fault.Trial) string { return t.Fault.When.Op + " " + t.Fault.When.Site }

func TestSitesDoNotGrowWithTheWorkload(t *testing.T) {
	needsPrograms(t)
	ContinueSimulated(t)
	few := newSiteLab(t, Options{}, frontAndBack(witness{}, time.Second, fault.Default())).trials(run.WorkPhase)
	many := newSiteLab(t, Options{}, frontAndBack(witness{}, time.Second/20, fault.Default())).trials(run.WorkPhase)
	want := []string{
		"answer frontAndBack",
		"open frontAndBack",
		"request post < frontAndBack+7",
		"request post < frontAndBack+8",
		"truncate frontAndBack",
		"write frontAndBack",
	}
	if got := distinct(many, triggerOf); !slices.Equal(got, want) || len(many) != len(few) {
		t.Errorf("%d trials have become %d, at the sites %q", len(few), len(many), got)
	}
}

func TestSitesBehindTLS(t *testing.T) {
	needsPrograms(t)
	ContinueSimulated(t)
	for _, http2 := range []bool{false, true} {
		trusting := &tls.Config{InsecureSkipVerify: true}
		lab := newSiteLab(t, Options{}, func(w *World) {
			w.GoServer("back", func(*Node) {
				l, _ := net.Listen("tcp", ":443")
				server := httptest.Server{Listener: l, EnableHTTP2: http2, Config: &http.Server{}}
				server.StartTLS()
				select {}
			})
			w.GoServer("front", func(*Node) {
				transport := &http.Transport{ForceAttemptHTTP2: http2, TLSClientConfig: trusting}
				for range time.Tick(time.Second) {
					post(&http.Client{Transport: transport}, "https://back/")
					post(&http.Client{Transport: transport}, "https://back/")
				}
			})
			w.Faults(fault.Default())
		})
		got := distinct(lab.trials(run.WorkPhase), triggerOf)
		for _, want := range []string{"request post < TestSitesBehindTLS+3", "request post < TestSitesBehindTLS+4"} {
			if !slices.Contains(got, want) {
				t.Errorf("HTTP/2 %v: the sites %q lack %q", http2, got, want)
			}
		}
	}
}

func TestSitesObeyTheRules(t *testing.T) {
	needsPrograms(t)
	ContinueSimulated(t)
	crashes := fault.Default().Only(fault.Kill, fault.PowerLoss)
	withService := func(own, ofService fault.Rules) func(*World) {
		return func(w *World) {
			w.AddService("mail", func() (Service, error) {
				return Service{Faults: ofService, Main: func(n *Node) {
					accept := func(http.ResponseWriter, *http.Request) { n.Point("accepted") }
					panic(http.ListenAndServe(":80", http.HandlerFunc(accept)))
				}}, nil
			})
			w.GoServer("front", func(*Node) {
				for range time.Tick(time.Second) {
					post(http.DefaultClient, "http://mail/")
				}
			})
			w.Faults(own)
		}
	}
	for want, setup := range map[string]func(*World){
		"": frontAndBack(witness{}, time.Second, fault.Default().Without(
			fault.Kill, fault.LoseReply, fault.Pause, fault.Clog, fault.Delay, fault.HoldMessage, fault.PowerLoss, fault.Terminate)),
		"pause back, pause front": frontAndBack(witness{}, time.Second, fault.Default().Only(fault.Pause)),
		"kill front, power-loss front, power-loss-subset front, power-loss-torn front": func(w *World) {
			frontAndBack(witness{}, time.Second, crashes)(w)
			w.NeverRestart(w.node(w.Sim().Nodes()[0]))
		},
		"kill front, kill-caller front": withService(
			fault.Default().Only(fault.Kill, fault.LoseAnswer, fault.HoldCall), nil),
		"kill mail, kill-peer mail, kill-peer-long mail, lose-answer front": withService(
			fault.Default().Only(fault.LoseAnswer), fault.Dependency("mail")),
	} {
		trials := newSiteLab(t, Options{}, setup).trials(run.WorkPhase)
		got := distinct(trials, func(t fault.Trial) string { return t.Name + " " + t.Fault.Target.Nodes[0] })
		if strings.Join(got, ", ") != want {
			t.Errorf("got %q, want %s", got, want)
		}
	}
}

func TestSearchReachesStartUpAndRecovery(t *testing.T) {
	needsPrograms(t)
	ContinueSimulated(t)
	t.Run("start-up", func(t *testing.T) {
		ExpectFailure(t, Options{Seeds: 20, ColdStarts: 1}, "the key is whole", func(w *World) {
			w.Ready(Listens(80), w.GoServer("app", func(*Node) {
				time.Sleep(100 * time.Millisecond)
				if key, err := os.ReadFile("key"); err != nil {
					_ = os.WriteFile("key", []byte("secret"), 0o600)
				} else if len(key) == 0 {
					w.Fail("the key is whole", "it is empty")
				}
				panic(http.ListenAndServe(":80", nil))
			}))
			w.Faults(rareKills())
		})
	})
	t.Run("recovery", func(t *testing.T) {
		ExpectFailure(t, Options{Seeds: 20}, "the job is kept", func(w *World) {
			accepted := false
			w.GoServer("app", func(*Node) {
				if !accepted {
					accepted = os.Mkdir("pending", 0o700) == nil
					_ = os.Rename("pending", "done")
				} else if os.Remove("pending") == nil { // only the recovery takes two steps
					_ = os.Mkdir("done", 0o700)
				}
				if _, err := os.Stat("done"); err != nil {
					w.Fail("the job is kept", "it is gone")
				}
				select {}
			})
			w.Faults(rareKills())
		})
	})
}

func TestCrashInStartUpEndsThoughItsRuleHasNoLength(t *testing.T) {
	needsPrograms(t)
	ContinueSimulated(t)
	Run(t, Options{Seeds: 20, ColdStarts: 1}, func(w *World) {
		w.Ready(Listens(80), w.GoServer("app", func(*Node) {
			_ = os.WriteFile("key", []byte("secret"), 0o600)
			panic(http.ListenAndServe(":80", nil))
		}))
		rules := rareKills()
		rules[0].For = fault.Span{}
		w.Faults(rules)
		w.Final("the run ends", func() error { return nil })
	})
}

func TestConnectionsThatPileUp(t *testing.T) {
	needsPrograms(t)
	ContinueSimulated(t)
	for pool, isLeak := range map[int]bool{4: false, 20: false, 50: false, 1000: true} {
		out, err := Once(Options{Leaks: FailOnLeaks}, 1, func(w *World) {
			w.GoServer("back", func(*Node) { panic(http.ListenAndServe(":80", nil)) })
			w.GoServer("front", func(*Node) {
				if pool == 20 {
					time.AfterFunc(11*time.Second, func() { w.Fail("late", "the run is over") })
				}
				var open []net.Conn
				for range time.Tick(500 * time.Millisecond) {
					c, _ := net.Dial("tcp", "back:80")
					if open = append(open, c); len(open) > pool {
						_, open = open[0].Close(), open[1:]
					}
				}
			})
		})
		if err != nil || isLeak != (out.Failure != nil) || isLeak && out.Failure.Kind != KindLeak {
			t.Errorf("a pool of %d connections: %v, %v", pool, out.Failure, err)
		}
	}
}

func TestReadBackAtEndSeesALateLoss(t *testing.T) {
	needsPrograms(t)
	ContinueSimulated(t)
	out, err := Once(Options{Duration: 10 * time.Minute, QuietFor: 9 * time.Minute}, 1, func(w *World) {
		var loss error
		w.Sim().After(8*time.Minute, func() { loss = os.ErrNotExist })
		w.ReadBack("early", time.Second, func() error { return loss })
		w.ReadBackAtEnd("late", time.Second, func() error { return loss })
	})
	if err != nil || out.Failure == nil || out.Failure.Check != "late" {
		t.Errorf("got %v, %v", out.Failure, err)
	}
}

func TestPowerLossShrinksToKill(t *testing.T) {
	needsPrograms(t)
	ContinueSimulated(t)
	loss := fault.Fault{Kind: fault.PowerLoss, At: time.Second, For: time.Second, Nodes: []string{"n1"}}
	small, err := Shrink(t, Options{}, &fault.Schedule{Faults: []fault.Fault{loss}}, func(w *World) {
		w.GoServers(1, func(n *Node) {
			if n.Boot() > 1 {
				w.Fail("the memory is kept", "it is gone")
			}
			select {}
		})
	})
	if err != nil || small.Schedule == nil || small.Schedule.Faults[0].Kind != fault.Kill {
		t.Errorf("got %+v, %v", small, err)
	}
}

// A timeout that is set after the request has been written is not pending yet when a fault strikes the request.
func TestLongHoldOutlastsALaterTimeout(t *testing.T) {
	needsPrograms(t)
	ContinueSimulated(t)
	seen := witness{}
	lab := newSiteLab(t, Options{}, func(w *World) {
		w.GoServer("back", func(*Node) { panic(http.ListenAndServe(":80", nil)) })
		w.GoServer("front", func(*Node) {
			client := &http.Client{Transport: &http.Transport{ResponseHeaderTimeout: 5 * time.Second}}
			for range time.Tick(500 * time.Millisecond) {
				seen.note("%s", post(client, "http://back/"))
			}
		})
		w.Faults(fault.Default().Only(fault.HoldCall))
	})
	for _, trial := range lab.trials(run.WorkPhase) {
		lab.run(run.WorkPhase, trial.Fault)
	}
	if !strings.Contains(fmt.Sprint(seen), "timeout awaiting response headers") {
		t.Errorf("no hold has outlasted the timeout: %v", seen)
	}
}

// Command.Forward and Command.Publish put such relays between a program and its peers.
func TestSitesBehindRelays(t *testing.T) {
	needsPrograms(t)
	ContinueSimulated(t)
	relay := func(host string, port int, address string) {
		forward, err := image.NewForward(host, port, address)
		if err = cmp.Or(err, image.Forwards{forward}.Start()); err != nil {
			panic(err)
		}
	}
	every := time.Second
	lab := newSiteLab(t, Options{}, func(w *World) {
		w.GoServer("back", func(*Node) {
			relay("", 80, "localhost:8080")
			panic(http.ListenAndServe("localhost:8080", http.HandlerFunc(turnAway)))
		})
		front := w.GoServer("front", func(*Node) {
			relay("127.0.0.1", 8000, "back:80")
			for range time.Tick(every) {
				post(http.DefaultClient, "http://localhost:8000/")
				post(http.DefaultClient, "http://localhost:8000/")
			}
		})
		w.parts.Programs.Net.NoteRelay(front.Node, "127.0.0.1:8000", "back:80")
		w.Faults(append(fault.Default(), fault.BadCalls().Only(fault.TryLater)...))
	})
	want := []string{
		"answer turnAway",
		"http post < TestSitesBehindRelays+3",
		"http post < TestSitesBehindRelays+4",
		"request post < TestSitesBehindRelays+3",
		"request post < TestSitesBehindRelays+4",
		"stat look",
	}
	trials := lab.trials(run.WorkPhase)
	if got := distinct(trials, triggerOf); !slices.Equal(got, want) {
		t.Errorf("the sites are %q, want %q", got, want)
	}
	every /= 10
	if more := lab.trials(run.WorkPhase); len(more) != len(trials) {
		t.Errorf("ten times the requests turn %d trials into %d", len(trials), len(more))
	}
}

// turnAway makes another call between its answer and the sending of that answer.
func turnAway(rw http.ResponseWriter, _ *http.Request) {
	rw.WriteHeader(http.StatusForbidden)
	look()
}

func look() { _, _ = os.Stat("/tmp") }

// The tests of net/http and gRPC cover the other protocols.
func TestTryLaterSpeaksTheProtocol(t *testing.T) {
	needsPrograms(t)
	ContinueSimulated(t)
	for want, talk := range map[string]struct{ greeting, request string }{
		"-LOADING ": {request: "*1\r\n$4\r\nPING\r\n"},
		"421 ":      {greeting: "220 mail\r\n", request: "NOOP\r\n"},
	} {
		seen := witness{}
		lab := newSiteLab(t, Options{}, func(w *World) {
			w.GoServer("back", func(*Node) {
				l, _ := net.Listen("tcp", ":1")
				c, _ := l.Accept()
				_, _ = io.WriteString(c, talk.greeting)
				_, _ = io.Copy(struct{ io.Writer }{c}, struct{ io.Reader }{c})
				select {}
			})
			w.GoServer("front", func(*Node) {
				time.Sleep(time.Second)
				c, _ := net.Dial("tcp", "back:1")
				_, _ = io.ReadFull(c, make([]byte, len(talk.greeting)))
				_, _ = io.WriteString(c, talk.request)
				line, _ := bufio.NewReader(c).ReadString('\n')
				seen.note("%s", line)
				select {}
			})
			w.Faults(fault.BadCalls().Only(fault.TryLater))
		})
		for _, trial := range lab.trials(run.WorkPhase) {
			lab.run(run.WorkPhase, trial.Fault)
		}
		if !strings.Contains(fmt.Sprint(seen), want) {
			t.Errorf("the client has read %v, and not %q", seen, want)
		}
	}
}

func TestStatCanFail(t *testing.T) {
	needsPrograms(t)
	ContinueSimulated(t)
	ExpectFailure(t, Options{Seeds: 20}, "the file is kept", func(w *World) {
		w.GoServer("app", func(*Node) {
			_ = os.WriteFile("state", nil, 0o600)
			if _, err := os.Stat("state"); err != nil && !os.IsNotExist(err) {
				w.Fail("the file is kept", "it looks missing: %v", err)
			}
			select {}
		})
		w.Faults(fault.BadCalls())
	})
}
