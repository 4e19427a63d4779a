package planted

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"log"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/scenario"
)

// counter loses updates in a handler that has two steps. Its bug is a second handler that does so too.
var counter = service{
	routes: func(a *app) {
		total := 0
		get := func() (n int) { a.locked(func() { n = total }); return n }
		set := func(n int) { a.locked(func() { total = n }) }
		a.HandleFunc("POST /pay/{item}", func(http.ResponseWriter, *http.Request) { set(get() + 1) })
		a.HandleFunc("POST /tip", func(http.ResponseWriter, *http.Request) {
			if a.hasBug {
				set(get() + 10)
			} else {
				a.locked(func() { total += 10 })
			}
		})
		a.show("GET /", func() any { return object{"total": total} })
	},
	steps: func(_ *scenario.Scenario, api *scenario.API) {
		api.Step("POST /pay/desk", "")
		api.Step("POST /pay/lamp", "")
		api.Step("POST /tip", "")
		api.Read("GET /")
	},
}

// Two handlers share a helper, whose window also has the lock of a metric.
func TestRaceInMemoryHasItsReadAndItsWrite(t *testing.T) {
	service{
		routes: func(a *app) {
			var metrics, whole sync.Mutex
			totals := map[string]int{"a": 0, "b": 0}
			get := func(key string) (n int) { a.locked(func() { n = totals[key] }); return n }
			set := func(key string, n int) { a.locked(func() { totals[key] = n }) }
			measure := func() { metrics.Lock(); defer metrics.Unlock() }
			raise := func(key string) {
				if !a.hasBug {
					whole.Lock()
					defer whole.Unlock()
				}
				old := get(key)
				measure()
				set(key, old+1)
			}
			a.HandleFunc("POST /a", func(http.ResponseWriter, *http.Request) { raise("a") })
			a.HandleFunc("POST /b", func(http.ResponseWriter, *http.Request) { raise("b") })
			a.show("GET /", func() any { return totals })
		},
		steps: func(_ *scenario.Scenario, api *scenario.API) {
			api.Step("POST /a", "")
			api.Step("POST /b", "")
			api.Read("GET /")
		},
		needsWholeSearch: true,
		bug:              `lost update at:\n.*stale read +old := get.*\n.*write +set\(key(?s:.*): 1 finding in`,
	}.check(t)
}

func TestAcceptedRaceCoversItsHandler(t *testing.T) {
	if counter.searchesHere(t) {
		return
	}
	const entry = `trigger: race | promise "are serial" | steps "POST /pay/lamp" | too-low "total in GET /"`
	if output, err := accepting(t, entry, "fixed", "FAULTLINE_SITES=all").CombinedOutput(); err != nil {
		t.Errorf("another step of the accepted handler is red: %v\n%s", err, output)
	}
	output, err := accepting(t, entry, "bug", "FAULTLINE_SITES=all").CombinedOutput()
	if err == nil || !regexp.MustCompile(`finding 1, .*POST /tip(?s:.*): 1 (new )?finding in`).Match(output) {
		t.Errorf("got the error %v, want one finding for the other handler:\n%s", err, output)
	}
}

// One line writes both files. For one of the two entries, a seed loses the other file before the entry knows that line.
func TestSeedThatAnEntryCoversLaterPasses(t *testing.T) {
	names := []string{"desk", "lamp"}
	unsynced := service{
		faults: []fault.Kind{fault.PowerLoss},
		routes: func(a *app) {
			for _, name := range names {
				f, err := os.OpenFile(name, os.O_CREATE|os.O_RDWR, 0o600)
				must(err)
				a.change("POST /"+name, func() { _, _ = f.WriteAt([]byte("x"), 0) })
				a.show("GET /"+name, func() any { data, _ := os.ReadFile(name); return string(data) == "x" })
			}
			dir, err := os.Open(".")
			must(errors.Join(err, dir.Sync(), dir.Close()))
		},
		steps: func(_ *scenario.Scenario, api *scenario.API) {
			for _, name := range names {
				api.Step("POST /"+name, "")
				api.Read("GET /" + name)
			}
		},
	}
	if unsynced.searchesHere(t) {
		return
	}
	const seeds = 15
	for _, name := range names {
		entry, file := `trigger: power loss | unsynced "`+name+` on app"`, filepath.Join(t.TempDir(), "results")
		variables := []string{"FAULTLINE_SITES=off", fmt.Sprint("FAULTLINE_SEEDS=", seeds), "FAULTLINE_RESULTS=" + file}
		output, err := accepting(t, entry, "bug", variables...).CombinedOutput()
		results, _ := os.ReadFile(file)
		got := strings.Count(string(results), `"result":"pass"`)
		if err != nil || got != seeds || !strings.Contains(string(output), "had accepted failures") {
			t.Errorf("with %s: got the error %v and %d passing seeds, want %d:\n%s", entry, err, got, seeds, output)
		}
	}
}

func TestSignalPrintsTheFindings(t *testing.T) {
	if counter.searchesHere(t) {
		return
	}
	cmd := accepting(t, "", "fixed", "FAULTLINE_SEEDS=20000") // Without a finding, the test fails after a few minutes.
	terminal, err := cmd.StderrPipe()
	must(err)
	must(cmd.Start())
	var output strings.Builder
	for lines := bufio.NewScanner(terminal); lines.Scan(); {
		if fmt.Fprintln(&output, lines.Text()); strings.Contains(lines.Text(), "has a finding") {
			must(cmd.Process.Signal(syscall.SIGTERM)) // a background job ignores SIGINT
		}
	}
	want := regexp.MustCompile(`(?s)finding 1, .*what happened:.*stalls.*replay:.*: 1 finding in.*the test was stopped`)
	if err := cmd.Wait(); fmt.Sprint(err) != "signal: terminated" || !want.MatchString(output.String()) {
		t.Errorf("got the error %v, want the signal and an output like %q:\n%s", err, want, &output)
	}
}

func TestLongStoryLeavesOutLogs(t *testing.T) {
	service{
		faults: kills,
		routes: func(a *app) {
			isSet := load[bool]()
			a.change("POST /", func() {
				for _, letter := range "abcdefghijklmn" {
					log.Print(strings.Repeat(string(letter)+" ", 75))
				}
				if isSet = true; !a.hasBug {
					save(isSet)
				}
			})
			a.show("GET /", func() any { return isSet })
		},
		steps: postAndGet,
		bug:   `fit the screen: \d+ events\n(.*\n){1,20}\s*seed:`,
	}.check(t)
}

func TestStepThatIsLostWholeOrInPartIsOneFinding(t *testing.T) {
	service{
		faults: kills,
		routes: func(a *app) {
			a.change("POST /", func() {
				if !a.hasBug {
					save([]string{"one", "two"})
					return
				}
				go a.locked(func() {
					time.Sleep(50 * time.Millisecond)
					save([]string{"one"})
					save([]string{"one", "two"})
				})
			})
			a.show("GET /", func() any { return append([]string{}, load[[]string]()...) })
		},
		steps:            postAndGet,
		needsWholeSearch: true,
		bug:              `finding 1, .*kill: (?s:.*): 1 finding in`,
	}.check(t)
}

// accepting returns a command that searches a form in a module of its own. Its accepted entry may be empty.
func accepting(t *testing.T, entry, form string, variables ...string) *exec.Cmd {
	self, err := os.Executable()
	must(err)
	cmd := exec.Command(self, "-test.v", "-test.run=^"+t.Name()+"$", "-form="+form)
	cmd.Dir = t.TempDir()
	pkg := reflect.TypeFor[app]().PkgPath()
	must(os.CopyFS(cmd.Dir, os.DirFS(".")))
	must(os.WriteFile(filepath.Join(cmd.Dir, "go.mod"), []byte("module "+pkg), 0o600))
	if entry != "" {
		line := fmt.Sprintf("%s %s | run | %[2]s | %s\n", pkg, t.Name(), entry)
		must(os.WriteFile(filepath.Join(cmd.Dir, "faultline.accepted"), []byte(line), 0o600))
	}
	cmd.Env = slices.DeleteFunc(os.Environ(), func(v string) bool { return strings.HasPrefix(v, "FAULTLINE_") })
	cmd.Env = append(cmd.Env, "FAULTLINE_SHRINK=off", "FAULTLINE_ARTIFACTS=off", "FAULTLINE_PARALLEL=1")
	cmd.Env = append(cmd.Env, variables...)
	return cmd
}

// The close writes back the bids that it has read. A bid that it drops ends like a bid that was refused.
func TestEntryOfASuccessWithoutEffectHasItsFields(t *testing.T) {
	auction := service{
		routes: func(a *app) {
			bids, isClosed := 0, false
			a.HandleFunc("POST /bid", func(w http.ResponseWriter, _ *http.Request) {
				a.Lock()
				defer a.Unlock()
				if isClosed {
					w.WriteHeader(http.StatusGone)
					return
				}
				bids++
			})
			a.HandleFunc("POST /close", func(http.ResponseWriter, *http.Request) {
				var seen int
				a.locked(func() { seen = bids })
				a.locked(func() { bids, isClosed = seen, true })
			})
			a.show("GET /", func() any { return object{"bids": bids, "closed": isClosed} })
		},
		steps: func(_ *scenario.Scenario, api *scenario.API) {
			api.Step("POST /bid", "")
			api.Step("POST /close", "")
			api.Read("GET /")
		},
	}
	if auction.searchesHere(t) {
		return
	}
	const race = `trigger: race | promise "are serial" | steps "POST /close"`
	const isNamed = `(?s)too broad.*faultline test --accept.*faultline.accepted:1: .*FAIL`
	for entry, want := range map[string]string{
		race + ` | too-low "bids in GET /"`:  `(?m)^PASS`,
		race + ` | too-high "bids in GET /"`: `1 (new )?finding in`,
		race:                                 isNamed,
		race + ` | fields "bids in GET /"`:   isNamed,
		"POST /bid and POST /close at once are serial | any words | needs hold-call": isNamed,
	} {
		if output, _ := accepting(t, entry, "bug", "FAULTLINE_SITES=all").CombinedOutput(); !regexp.MustCompile(want).Match(output) {
			t.Errorf("with the entry %s the test must print %q:\n%s", entry, want, output)
		}
	}
}

// Two lines make two changes. One decision, never to sync, loses both.
func TestProgramThatNeverSyncsIsOneFinding(t *testing.T) {
	service{
		faults: []fault.Kind{fault.PowerLoss},
		routes: func(a *app) {
			a.change("POST /file", func() { must(os.WriteFile("file", nil, 0o600)) })
			a.change("POST /folder", func() { must(errors.Join(os.RemoveAll("file"), os.MkdirAll("/folder", 0o700))) })
			a.show("GET /", func() any {
				_, ofFile := os.Stat("file")
				_, ofFolder := os.Stat("/folder")
				return object{"file": ofFile == nil, "folder": ofFolder == nil}
			})
		},
		steps: func(_ *scenario.Scenario, api *scenario.API) {
			api.Step("POST /file", "")
			api.Step("POST /folder", "")
			api.Read("GET /")
		},
		needsWholeSearch: true,
		bug:              `also: .*was not synced(?s:.*): 1 finding in`,
	}.expectBug(t)
}

// A kill in the background work of the step breaks the page. Its entry must not cover a kill during a request.
func TestOutageSaysThatNoRequestWasDisturbed(t *testing.T) {
	s := service{
		faults: kills,
		steps:  postAndGet,
		routes: func(a *app) {
			a.change("POST /", func() {
				save("posted")
				time.AfterFunc(time.Second, func() {
					a.locked(func() {
						save("busy")
						save("posted")
					})
				})
			})
			a.HandleFunc("GET /", func(w http.ResponseWriter, _ *http.Request) {
				a.Lock()
				defer a.Unlock()
				if load[string]() == "busy" {
					w.WriteHeader(http.StatusInternalServerError)
				}
				_, _ = fmt.Fprint(w, load[string]())
			})
		},
	}
	if s.searchesHere(t) {
		return
	}
	dir := t.TempDir()
	expect(t, "bug", `GET / still fails`, "FAULTLINE_ARTIFACTS="+dir)
	lists, _ := filepath.Glob(filepath.Join(dir, "*", "*", "recheck.json"))
	if list, err := os.ReadFile(cmp.Or(lists...)); !strings.Contains(string(list), `during \"work without a request\"`) {
		t.Errorf("the causes do not say what was disturbed (error %v):\n%.2000s", err, list)
	}
}
