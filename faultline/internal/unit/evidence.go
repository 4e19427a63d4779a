package unit

import (
	"os/exec"
	"path"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/hmdsefi/faultline/faultline/internal/unit/flow"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
)

// NotSimulated returns the evidence that a run has failed, or skipped itself, only for lack of something
// that is not simulated. It returns "" if any failure has no such evidence.
func (u *Test) NotSimulated() string {
	f := u.sim.Failure()
	if f == nil {
		return u.refusalIn(u.Log(nil))
	}
	statistics, collector := sync.OnceValue(flow.Statistics), sync.OnceValue(flow.Collector)
	explain := func(c cause) string {
		switch {
		case c.refusal != "":
			return c.refusal
		case c.statistics != "" && slices.ContainsFunc(c.places, statistics().Reaches):
			return c.statistics
		case c.collector != "" && slices.ContainsFunc(c.places, collector().Reaches):
			return c.collector
		}
		return ""
	}
	if slices.ContainsFunc(u.causes, func(c cause) bool { return explain(c) == "" }) {
		return ""
	}
	first, _, _ := strings.Cut(f.Message, "\n")
	switch {
	case f.Kind == failure.KindUser && len(u.causes) > 0:
		return explain(u.causes[0])
	case f.Kind == simgo.KindRealIO && !strings.HasPrefix(first, "C code of "): // C code would lose data in silence
		return first
	case f.Kind == kernel.KindFatal:
		return u.refusalIn(u.printed)
	case f.Kind == kernel.KindPanic:
		return u.refusalIn(first)
	case f.Kind == simgo.KindDeadlock || f.Kind == failure.KindLimit:
		return explain(u.memoryCause(placesIn(f.Message)))
	}
	return ""
}

// cause is what was known when a check of a test failed. Its texts are empty if they do not apply.
type cause struct {
	test                  string
	places                []flow.Place // of the check and its callers
	refusal               string       // what the test has asked for in vain
	statistics, collector string       // how the run has relied on real memory
}

// noteCause is called on the goroutine that fails a test, with what the test has logged last.
func (u *Test) noteCause(e entry) {
	var pcs [64]uintptr
	var places []flow.Place
	for frames, fails := runtime.CallersFrames(pcs[:runtime.Callers(2, pcs[:])]), false; ; {
		f, more := frames.Next()
		if fails && (f.Function == fail || strings.HasPrefix(f.Function, "testing.tRunner")) {
			return // package testing passes on the failure of a subtest, or a panic
		}
		if fails = f.Function == fail; strings.HasSuffix(f.File, "_test.go") {
			places = append(places, flow.Place{File: path.Base(f.File), Line: f.Line})
		}
		if !more {
			break
		}
	}
	c := u.memoryCause(places)
	c.test, c.refusal = e.test, u.refusalIn(e.text)
	// After a refused call the same test goes on without its result, so its later checks fail too.
	if !slices.ContainsFunc(u.causes, func(old cause) bool {
		return old.test == c.test && (old.refusal != "" || slices.Equal(old.places, places))
	}) {
		u.causes = append(u.causes, c)
	}
}

const fail = "testing.(*common).Fail"

// memoryCause returns a cause that says how the run has relied on real memory so far.
func (u *Test) memoryCause(places []flow.Place) cause {
	c := cause{places: places}
	collected, finalizer, statistics := u.runtime.MemoryUse()
	if strings.Contains(statistics, "_test.go:") { // libraries read them for their metrics
		c.statistics = "it reads memory statistics at " + statistics + ", and those are made up"
	}
	if collected != "" && finalizer != "" {
		c.collector = "it calls runtime.GC at " + collected + ", but the finalizer, cleanup or weak pointer from " + finalizer + " is never collected"
	}
	return c
}

var placePattern = regexp.MustCompile(`([^\s/]+_test\.go):(\d+)`)

// placesIn returns the places in the stacks of the test functions that a message lists, or else in all its stacks.
func placesIn(message string) (places []flow.Place) {
	stacks := strings.Split(message, "\n\n")
	if tests := slices.DeleteFunc(slices.Clone(stacks), func(s string) bool { return !strings.Contains(s, "testing.tRunner") }); len(tests) > 0 {
		stacks = tests
	}
	for _, m := range placePattern.FindAllStringSubmatch(strings.Join(stacks, "\n"), -1) {
		line, _ := strconv.Atoi(m[2]) // the pattern has only digits
		places = append(places, flow.Place{File: m[1], Line: line})
	}
	return places
}

// missingProgram matches the error of package os/exec for a program that is not on the node.
var missingProgram = regexp.MustCompile(`exec: "([^"]+)": executable file not found`)

// uncounted matches the refusals that Test.Refused does not know of: measurements, nested simulations, and lookups of real hosts.
var uncounted = regexp.MustCompile(`^(testing\.|the execution tracer|it starts a simulation|no (node|SRV) )`)

// refusalIn returns what an error in a text says is not simulated, or "".
func (u *Test) refusalIn(text string) string {
	if strings.Contains(text, "a simulated program cannot start a real process") {
		return "it starts a child process"
	}
	if m := missingProgram.FindStringSubmatch(text); m != nil {
		if path, err := exec.LookPath(m[1]); err == nil { // otherwise go test fails too
			return "it starts a child process, " + path
		}
	}
	_, refusal, _ := strings.Cut(text, "not simulated: ")
	if !u.Refused() && !uncounted.MatchString(refusal) { // the words are the test's own
		return ""
	}
	refusal, _, _ = strings.Cut(refusal, "\n")
	return refusal
}
