package unit

import (
	"cmp"
	"os/exec"
	"regexp"
	"strings"

	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
)

// NotSimulated says what a run has asked for that is not simulated. It returns "" if there is nothing, or if that
// cannot explain how the run has failed. This is only a suspicion. A run on the real machine has to confirm it.
func (u *Test) NotSimulated() string {
	f := u.sim.Failure()
	said := u.Log(func(string) bool { return true }) + "\n" + u.printed
	if f != nil {
		first, _, _ := strings.Cut(f.Message, "\n")
		switch f.Kind {
		case simgo.KindRealIO:
			if strings.HasPrefix(first, "C code of ") { // C code would lose data in silence
				return ""
			}
			return first
		case simgo.KindRace, simgo.KindLeak, failure.KindDeterminism:
			return ""
		case kernel.KindPanic:
			said = first + "\n" + said
		}
	}
	return cmp.Or(refusalIn(said), u.Refused(), u.memoryUse())
}

// memoryUse says how the run has relied on real memory, or returns "".
func (u *Test) memoryUse() string {
	collected, finalizer, statistics := u.runtime.MemoryUse()
	switch {
	case collected != "" && finalizer != "":
		return "it calls runtime.GC at " + collected + ", but the finalizer, cleanup or weak pointer from " + finalizer + " is never collected"
	case strings.Contains(statistics, "_test.go:"): // libraries read them for their metrics
		return "it reads memory statistics at " + statistics + ", and those are made up"
	}
	return ""
}

// missingProgram matches the error of package os/exec for a program that is not on the node.
var missingProgram = regexp.MustCompile(`exec: "([^"]+)": executable file not found`)

// refusalIn returns what an error in a text says is not simulated, or "".
func refusalIn(text string) string {
	if m := missingProgram.FindStringSubmatch(text); m != nil {
		if path, err := exec.LookPath(m[1]); err == nil { // otherwise go test fails too
			return "it starts a child process, " + path
		}
	}
	_, refusal, _ := strings.Cut(text, "not simulated: ")
	refusal, _, _ = strings.Cut(refusal, "\n")
	return refusal
}
