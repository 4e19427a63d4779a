package planted

import (
	"encoding/json"
	"errors"
	"flag"
	"net/http"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/scenario"
)

var form = flag.String("form", "", `search one form of a service, "bug" or "fixed", and show its output`)

// service is a test case.
type service struct {
	faults []fault.Kind
	script []fault.Fault // only for the form with the bug
	routes func(*app)
	steps  func(*scenario.Scenario, *scenario.API)

	// These patterns must match the output of each form. A service without a pattern for its bug has no bug.
	bug, fixed string

	hasReplica       bool // a second server runs the same routes
	hasDefaultFaults bool
	isDataRace       bool // its bug shows only with -race
	needsWholeSearch bool // the pattern for its bug counts findings or runs, or describes a later failure than the first
}

// check searches each form in a process of its own, because one form must fail.
func (s service) check(t *testing.T) {
	if s.searchesHere(t) {
		return
	}
	expect(t, "fixed", s.fixed)
	if s.bug != "" {
		s.expectBug(t)
	}
}

// expectBug searches only the form with the bug. The search ends at its first failure, unless the pattern needs
// more or THOROUGH is set.
func (s service) expectBug(t *testing.T) {
	t.Helper()
	switch {
	case s.searchesHere(t):
	case s.needsWholeSearch, os.Getenv("THOROUGH") != "":
		expect(t, "bug", s.bug)
	default:
		expect(t, "bug", s.bug, "FAULTLINE_KEEP_GOING=0")
	}
}

// searchesHere searches the service if this process was started for one of its forms, and reports that.
func (s service) searchesHere(t *testing.T) bool {
	if s.isDataRace != hasRaceDetector() {
		t.Skip("data races are searched with -race, and all other bugs without it")
	}
	faultline.ContinueSimulated(t)
	if *form != "" {
		s.search(t, *form == "bug")
	}
	return *form != ""
}

// expect searches one form, and returns its output. settings are further variables.
func expect(t *testing.T, form, pattern string, settings ...string) string {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(self, "-test.v", "-test.run=^"+t.Name()+"$", "-form="+form)
	cmd.Env = slices.DeleteFunc(os.Environ(), func(v string) bool { return strings.HasPrefix(v, "FAULTLINE_") })
	cmd.Env = append(cmd.Env, "FAULTLINE_SITES=all", "FAULTLINE_SHRINK=off", "FAULTLINE_ARTIFACTS=off", "FAULTLINE_PARALLEL=1")
	cmd.Env = append(cmd.Env, settings...)
	output, err := cmd.CombinedOutput()
	if (err != nil) != (form == "bug") || !regexp.MustCompile(pattern).Match(output) {
		t.Errorf("the form %q has ended with the error %v, and must print %q:\n%s", form, err, pattern, output)
	}
	return string(output)
}

func (s service) search(t *testing.T, hasBug bool) {
	scenario.Run(t, faultline.Options{Seeds: 1}, func(w *faultline.World, sc *scenario.Scenario) {
		if !s.hasDefaultFaults {
			rules := append(fault.Default(), fault.BadHTTPCalls()...)
			w.Faults(append(rules, fault.BadCalls().Only(fault.FileError)...).Only(s.faults...))
		}
		if hasBug && s.script != nil {
			w.Script(s.script...)
		}
		var mails []string
		serve := func(*faultline.Node) {
			a := &app{ServeMux: http.NewServeMux(), hasBug: hasBug, mails: &mails}
			s.routes(a)
			if a.stop != nil {
				a.serveUntilSignal()
				return
			}
			must(http.ListenAndServe(":80", a))
		}
		w.GoServer("app", serve)
		var replicas []string
		if s.hasReplica {
			w.GoServer("replica", serve)
			replicas = []string{"http://replica"}
		}
		s.steps(sc, sc.HTTP("http://app", replicas...))
	})
}

// postAndGet is the scenario of most services.
func postAndGet(_ *scenario.Scenario, api *scenario.API) {
	api.Step("POST /", "")
	api.Read("GET /")
}

var kills = []fault.Kind{fault.Kill}

// app is one process of a service.
type app struct {
	*http.ServeMux
	sync.Mutex
	hasBug bool
	stop   func(*http.Server) // runs at SIGTERM; nil for a program without a handler
	mails  *[]string          // outlives the process
}

func (a *app) locked(f func()) {
	a.Lock()
	defer a.Unlock()
	f()
}

// change adds a handler that runs under the lock, and answers nothing.
func (a *app) change(pattern string, f func()) {
	a.HandleFunc(pattern, func(http.ResponseWriter, *http.Request) { a.locked(f) })
}

// show adds a handler that runs under the lock, and answers with JSON.
func (a *app) show(pattern string, f func() any) {
	a.HandleFunc(pattern, func(w http.ResponseWriter, _ *http.Request) {
		a.locked(func() { _ = json.NewEncoder(w).Encode(f()) })
	})
}

type object = map[string]any

// save replaces the data atomically. No test cuts the power, so it needs no sync.
func save(v any) {
	data, err := json.Marshal(v)
	must(errors.Join(err, os.WriteFile("new", data, 0o600), os.Rename("new", "data")))
}

func load[T any]() (v T) {
	if data, err := os.ReadFile("data"); err == nil {
		must(json.Unmarshal(data, &v))
	}
	return v
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}
