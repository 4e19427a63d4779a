package unit

import (
	"cmp"
	"os/exec"
	"regexp"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/internal/run/failure"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
)

// NotSimulated returns the evidence that a run has failed, or skipped itself, only for lack of something
// that is not simulated. It returns "" if any failure has no such evidence.
func (u *Test) NotSimulated() string {
	f := u.sim.Failure()
	if f == nil {
		return refusalIn(u.Log(nil))
	}
	causes := u.causes
	if f.Kind == kernel.KindPanic && len(causes) > 0 { // package testing marks the test as failed, too
		causes = causes[:len(causes)-1]
	}
	for _, c := range causes {
		if cmp.Or(refusalIn(c.logged), c.memory) == "" {
			return ""
		}
	}
	first, _, _ := strings.Cut(f.Message, "\n")
	switch {
	case f.Kind == failure.KindUser && len(u.causes) > 0:
		return cmp.Or(refusalIn(u.causes[0].logged), u.causes[0].memory)
	case f.Kind == simgo.KindRealIO:
		return first
	case f.Kind == kernel.KindFatal: // the reason for an exit is not known, so any refusal of the run counts
		return refusalIn(f.Message)
	case f.Kind == kernel.KindPanic && strings.Contains(first, "from within a synctest bubble"):
		return "it uses testing/synctest, which has a virtual clock of its own"
	case f.Kind == kernel.KindPanic:
		return refusalIn(first)
	case f.Kind == simgo.KindDeadlock || f.Kind == failure.KindLimit:
		return u.awaitedCollector()
	}
	return ""
}

// cause is what was known when a test failed for a reason of its own, and not because a subtest did.
type cause struct {
	logged string // last
	memory string // how it had relied on the real garbage collector, or ""
}

// noteCause is called when a test fails, with what it has logged last.
func (u *Test) noteCause(e entry) {
	if e.test == "" || slices.ContainsFunc(u.failed, func(name string) bool { return strings.HasPrefix(name, e.test+"/") }) {
		return
	}
	c := cause{e.text, u.awaitedCollector()}
	if _, _, at := u.runtime.MemoryUse(); strings.Contains(at, "_test.go:") { // libraries read them for their metrics
		c.memory = "it reads memory statistics at " + at + ", and those are made up"
	}
	u.causes = append(u.causes, c)
}

// awaitedCollector returns the evidence that the test has expected a finalizer to run, or "".
func (u *Test) awaitedCollector() string {
	collected, finalizer, _ := u.runtime.MemoryUse()
	if collected == "" || finalizer == "" {
		return ""
	}
	return "it calls runtime.GC at " + collected + ", but the finalizer, cleanup or weak pointer from " + finalizer + " is never collected"
}

// missingProgram matches the error of package os/exec for a program that is not on the node.
var missingProgram = regexp.MustCompile(`exec: "([^"]+)": executable file not found`)

// refusalIn returns what an error in a text says is not simulated, or "".
func refusalIn(text string) string {
	if strings.Contains(text, "cannot start a real process") {
		return "it starts a child process"
	}
	if m := missingProgram.FindStringSubmatch(text); m != nil {
		if path, err := exec.LookPath(m[1]); err == nil { // otherwise go test fails too
			return "it starts a child process, " + path
		}
	}
	_, refusal, _ := strings.Cut(text, "not simulated: ")
	refusal, _, _ = strings.Cut(refusal, "\n")
	return refusal
}
