package planted

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/scenario"
)

// searchesCluster is like [service.searchesHere], for a test that writes its own setup.
func searchesCluster(t *testing.T, seeds int, setup func(w *faultline.World, s *scenario.Scenario, hasBug bool)) bool {
	t.Helper()
	if hasRaceDetector() {
		t.Skip("only data races are searched with -race")
	}
	faultline.ContinueSimulated(t)
	if *form != "" {
		scenario.Run(t, faultline.Options{Seeds: seeds}, func(w *faultline.World, s *scenario.Scenario) { setup(w, s, *form == "bug") })
	}
	return *form != ""
}

// addServer adds a server on port 80. start returns before the server listens.
func addServer(w *faultline.World, name string, start func(*app)) *faultline.Node {
	n := w.GoServer(name, func(*faultline.Node) {
		a := &app{ServeMux: http.NewServeMux()}
		start(a)
		must(http.ListenAndServe(":80", a))
	})
	w.Ready(faultline.Listens(80), n)
	return n
}

// ask sends a request to another node, and returns the body of a success.
func ask(method, address string) (string, error) {
	request, err := http.NewRequest(method, address, nil)
	must(err)
	client := http.Client{Timeout: time.Second, Transport: &http.Transport{DisableKeepAlives: true}}
	response, err := client.Do(request)
	if err != nil {
		return "", err
	}
	body, err := io.ReadAll(response.Body)
	if response.StatusCode != http.StatusOK {
		err = errors.New(response.Status)
	}
	return string(body), errors.Join(err, response.Body.Close())
}

// Only the last of three replicas takes requests, and only after its election. The bug is a lost update there.
func TestStepsFindTheLeader(t *testing.T) {
	if searchesCluster(t, 1, func(w *faultline.World, s *scenario.Scenario, hasBug bool) {
		w.Faults(nil)
		addServer(w, "refuser", func(a *app) {
			a.HandleFunc("/", func(w http.ResponseWriter, _ *http.Request) {
				http.Error(w, fmt.Sprint("not the leader in term ", rand.Int()), http.StatusMisdirectedRequest)
			})
		})
		addServer(w, "redirector", func(a *app) { a.Handle("/", http.RedirectHandler("http://leader/", http.StatusTemporaryRedirect)) })
		addServer(w, "leader", func(a *app) {
			elected, count := time.Now().Add(3*time.Second), 0
			a.show("GET /", func() any { return count })
			a.HandleFunc("POST /", func(w http.ResponseWriter, _ *http.Request) {
				if time.Now().Before(elected) {
					http.Error(w, "no leader", http.StatusInternalServerError)
					return
				}
				var old int
				a.locked(func() { old = count })
				a.locked(func() {
					if count++; hasBug {
						count = old + 1
					}
				})
			})
		})
		postAndGet(s, s.HTTP("http://refuser", "http://redirector", "http://leader"))
	}) {
		return
	}
	expect(t, "fixed", `next replica after these responses.*: 307 Temporary Redirect, 421 Misdirected Request(?s:.*)only some replicas serve them: GET /`)
	expect(t, "bug", `two POST / at once`, "FAULTLINE_KEEP_GOING=0")
}

// The second replica responds with 500 until it takes over from the first. With the bug, it never does.
func TestBrokenReplicaIsNoFollower(t *testing.T) {
	if searchesCluster(t, 1, func(w *faultline.World, s *scenario.Scenario, hasBug bool) {
		w.Faults(nil)
		serve := func(a *app, leads func() bool) {
			raise := a.count()
			a.HandleFunc("POST /", func(w http.ResponseWriter, _ *http.Request) {
				if !leads() {
					w.WriteHeader(http.StatusInternalServerError)
					return
				}
				raise()
			})
		}
		addServer(w, "left", func(a *app) { serve(a, func() bool { return true }) })
		addServer(w, "right", func(a *app) {
			serve(a, func() bool { _, err := ask("GET", "http://left"); return err != nil && !hasBug })
			a.Handle("GET /{$}", http.RedirectHandler("http://left/", http.StatusTemporaryRedirect))
		})
		postAndGet(s, s.HTTP("http://left", "http://right"))
	}) {
		return
	}
	expect(t, "fixed", `next replica after these responses.*: 500`)
	expect(t, "bug", `POST / gets 500 .* from the second replica`)
}

// The leader logs each step, and uses the words of a follower if it cannot reach its peer. That is no bug.
func TestLeaderFailsLikeAFollower(t *testing.T) {
	if searchesCluster(t, 40, func(w *faultline.World, s *scenario.Scenario, _ bool) {
		w.Faults(fault.Default().Only(fault.Kill))
		for _, pair := range [][2]string{{"left", "right"}, {"right", "left"}} {
			addServer(w, pair[0], func(a *app) { logAndAsk(a, pair[0] == "left", pair[1]) })
		}
		api := s.HTTP("http://left", "http://right")
		api.Step("POST /", "")
		api.Step("POST /", "")
		api.Read("GET /")
	}) {
		return
	}
	expect(t, "fixed", `\d+ (of \d+ )?failovers`, "FAULTLINE_SITES=", "FAULTLINE_BUDGET=1ms")
}

// logAndAsk counts the steps on the leader, which refuses them until its election is over. A follower only redirects reads.
func logAndAsk(a *app, leads bool, peer string) {
	elected := time.Now().Add(3 * time.Second)
	a.HandleFunc("GET /ping", func(http.ResponseWriter, *http.Request) {})
	a.HandleFunc("POST /", func(w http.ResponseWriter, _ *http.Request) {
		if leads && time.Now().After(elected) {
			a.locked(func() { save(load[int]() + 1) })
			if _, err := ask("GET", "http://"+peer+"/ping"); err == nil {
				return
			}
		}
		w.WriteHeader(http.StatusServiceUnavailable)
	})
	if leads {
		a.show("GET /", func() any { return load[int]() })
	} else {
		a.Handle("GET /", http.RedirectHandler("http://"+peer+"/", http.StatusTemporaryRedirect))
	}
}

// The backup takes over while the primary is down. It logs each step, and fails like a follower because it cannot copy
// that step. The primary fetches those steps later. That is no bug.
func TestNewLeaderFailsLikeAFollower(t *testing.T) {
	if searchesCluster(t, 40, func(w *faultline.World, s *scenario.Scenario, _ bool) {
		w.Faults(fault.Default().Only(fault.Kill))
		addServer(w, "left", func(a *app) {
			a.HandleFunc("GET /ping", func(http.ResponseWriter, *http.Request) {})
			a.change("POST /", func() { save(load[int]() + 1) })
			a.show("GET /", func() any {
				theirs, _ := ask("GET", "http://right/log")
				logged, _ := strconv.Atoi(strings.TrimSpace(theirs))
				return load[int]() + logged
			})
		})
		addServer(w, "right", backUpLeft)
		api := s.HTTP("http://left", "http://right")
		for range 3 {
			api.Step("POST /", "")
		}
		api.Read("GET /")
	}) {
		return
	}
	expect(t, "fixed", `\d+ (of \d+ )?failovers(?s:.*)next replica after these responses.*: 503`, "FAULTLINE_SITES=", "FAULTLINE_BUDGET=1ms")
}

// backUpLeft logs the steps while its peer is down. It responds with 503 until that peer has been down for five seconds.
func backUpLeft(a *app) {
	var downSince time.Time
	a.show("GET /log", func() any { return load[int]() })
	a.Handle("GET /{$}", http.RedirectHandler("http://left/", http.StatusTemporaryRedirect))
	a.HandleFunc("POST /", func(w http.ResponseWriter, _ *http.Request) {
		_, err := ask("GET", "http://left/ping")
		a.Lock()
		defer a.Unlock()
		if err == nil {
			downSince = time.Time{}
		} else {
			downSince = cmp.Or(downSince, time.Now())
			save(load[int]() + 1)
		}
		if err == nil || time.Since(downSince) < 5*time.Second {
			w.WriteHeader(http.StatusServiceUnavailable)
		}
	})
}

// A single server refuses steps until an election that takes a random time is over.
func TestElectionIsWaitedFor(t *testing.T) {
	service{
		routes: func(a *app) {
			elected, count := time.Now().Add(rand.N(2*time.Second)), 0
			a.show("GET /", func() any { return count })
			a.HandleFunc("POST /", func(w http.ResponseWriter, _ *http.Request) {
				if time.Now().Before(elected) {
					w.WriteHeader(http.StatusServiceUnavailable)
					return
				}
				a.locked(func() { count++ })
			})
		},
		steps: postAndGet,
		fixed: `no findings in \d+ runs\s+tried: 1 pair of steps`,
	}.check(t)
}

// Two replicas keep a color only in memory. With the bug, a new process does not ask its peer for that color.
func TestReplicasRestartInTurn(t *testing.T) {
	if searchesCluster(t, 1, func(w *faultline.World, s *scenario.Scenario, hasBug bool) {
		w.Faults(fault.Rules{{Kind: fault.Terminate, Every: 1000 * time.Hour, Target: fault.Target{Group: "servers"}}})
		for _, pair := range [][2]string{{"left", "right"}, {"right", "left"}} {
			addServer(w, pair[0], func(a *app) {
				var color string
				a.HandleFunc("GET /", func(w http.ResponseWriter, _ *http.Request) { a.locked(func() { _, _ = io.WriteString(w, color) }) })
				a.change("POST /copy", func() { color = "red" })
				a.HandleFunc("POST /", func(http.ResponseWriter, *http.Request) {
					a.locked(func() { color = "red" })
					_, _ = ask("POST", "http://"+pair[1]+"/copy")
				})
				if !hasBug {
					time.AfterFunc(5*time.Second, func() {
						if theirs, _ := ask("GET", "http://"+pair[1]); theirs != "" {
							a.locked(func() { color = theirs })
						}
					})
				}
			})
		}
		postAndGet(s, s.HTTP("http://left", "http://right"))
	}) {
		return
	}
	expect(t, "fixed", `no findings`, "FAULTLINE_SITES=off")
	expect(t, "bug", `until the replicas were restarted with SIGTERM, one at a time`, "FAULTLINE_SITES=off")
}

// Two replicas follow a store. With the bug, a replica gives up on the store after a minute without a response.
// In both forms the last step has a deadline, which a long outage lets pass.
func TestLongOutage(t *testing.T) {
	if searchesCluster(t, 22, func(w *faultline.World, s *scenario.Scenario, hasBug bool) {
		w.NeverRestart(addServer(w, "store", func(a *app) {
			var color string
			var paintedAt time.Time
			a.HandleFunc("GET /", func(w http.ResponseWriter, _ *http.Request) { a.locked(func() { _, _ = io.WriteString(w, color) }) })
			a.HandleFunc("PUT /{color}", func(w http.ResponseWriter, r *http.Request) {
				a.Lock()
				defer a.Unlock()
				if r.PathValue("color") == "blue" && time.Since(paintedAt) > 2*time.Minute {
					w.WriteHeader(http.StatusGone)
					return
				}
				color, paintedAt = r.PathValue("color"), time.Now()
			})
		}))
		for _, name := range []string{"left", "right"} {
			addServer(w, name, func(a *app) { followStore(a, hasBug) })
		}
		api := s.HTTP("http://left", "http://right")
		api.Step("PUT /red", "")
		api.Step("PUT /blue", "")
		api.Read("GET /")
	}) {
		return
	}
	quickLook := []string{"FAULTLINE_SITES=", "FAULTLINE_BUDGET=1ms"}
	expect(t, "fixed", `\d+ of \d+ failovers(?s:.*)faultline/workload(?s:.*)for minutes [1-9]`, quickLook...)
	expect(t, "bug", `seed: +0x\w+:failover\.[\d.]+_long-`, append(quickLook, "FAULTLINE_KEEP_GOING=0")...)
}

// Two replicas take writes on their own, and the write with the higher logical clock wins. That is no bug, although
// a step on one side of a partition can then lose against an earlier step on the other side.
func TestLastWriterWins(t *testing.T) {
	if searchesCluster(t, 40, func(w *faultline.World, s *scenario.Scenario, _ bool) {
		w.Faults(fault.Default().Only(fault.Isolate))
		for _, pair := range [][2]string{{"left", "right"}, {"right", "left"}} {
			addServer(w, pair[0], func(a *app) { gossipWith(a, pair[1]) })
		}
		api := s.HTTP("http://left", "http://right")
		for _, color := range []string{"red", "green", "blue", "amber"} {
			api.Step("PUT /"+color, "")
		}
		api.Read("GET /")
	}) {
		return
	}
	const limits = `(?s:.*)not checked: that these steps are complete when they respond(?s:.*)not tried: steps on both sides of a partition`
	expect(t, "fixed", `\d+ of \d+ failovers`+limits, "FAULTLINE_SITES=", "FAULTLINE_BUDGET=1ms")
}

// gossipWith keeps a color with a logical clock, and sends both to a peer after each write and every five seconds.
func gossipWith(a *app, peer string) {
	version := "000 none"
	push := func() {
		var mine string
		a.locked(func() { mine = version })
		_, _ = ask("POST", "http://"+peer+"/merge/"+url.PathEscape(mine))
	}
	a.show("GET /", func() any { return version[len("000 "):] })
	a.HandleFunc("POST /merge/{version}", func(_ http.ResponseWriter, r *http.Request) {
		a.locked(func() { version = max(version, r.PathValue("version")) })
	})
	a.HandleFunc("PUT /{color}", func(_ http.ResponseWriter, r *http.Request) {
		a.locked(func() {
			clock, _ := strconv.Atoi(version[:len("000")])
			version = fmt.Sprintf("%03d %s", clock+1, r.PathValue("color"))
		})
		push()
	})
	go func() {
		for range time.Tick(5 * time.Second) {
			push()
		}
	}()
}

// followStore passes writes to the store, and serves reads from a copy.
func followStore(a *app, givesUp bool) {
	var color string
	a.HandleFunc("GET /", func(w http.ResponseWriter, _ *http.Request) { a.locked(func() { _, _ = io.WriteString(w, color) }) })
	a.HandleFunc("PUT /", func(w http.ResponseWriter, r *http.Request) {
		if _, err := ask("PUT", "http://store"+r.URL.Path); err != nil && strings.HasPrefix(err.Error(), "410") {
			w.WriteHeader(http.StatusGone)
		} else if err != nil {
			w.WriteHeader(http.StatusBadGateway)
		}
	})
	go func() {
		for heard := time.Now(); !givesUp || time.Since(heard) < time.Minute; time.Sleep(5 * time.Second) {
			if latest, err := ask("GET", "http://store"); err == nil {
				a.locked(func() { color, heard = latest, time.Now() })
			}
		}
	}()
}
