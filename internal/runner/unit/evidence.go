package unit

import (
	"cmp"
	"fmt"
	"os/exec"
	"path"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/hmdsefi/faultline/internal/local"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
	"github.com/hmdsefi/faultline/simgo/gofs"
	"github.com/hmdsefi/faultline/simgo/gonet"
)

// Machine is what a test runs on. Its parts know what they have refused the test.
type Machine struct {
	Node  *kernel.Node
	Files *gofs.FS
	Net   *gonet.Net

	Servers *local.Host          // nil without local servers
	Work    func() time.Duration // of the whole run so far
}

// Touched says what a run has used that is refused or made up, or returns "". Only the real machine can tell whether
// the verdict of such a run is right.
func (u *Test) Touched() string {
	return cmp.Or(u.containers(), u.Refusal(), u.lackingCommand(), u.refusedCall(), u.hiddenFile(), u.unknownHost(), u.memoryUse(), u.cCode())
}

// Suspect returns what the run has touched, if that can explain how it has failed. Otherwise it returns "".
func (u *Test) Suspect() string {
	if f := u.sim.Failure(); f != nil && needsNoSuspect(f) {
		return ""
	}
	return u.Touched()
}

// needsNoSuspect reports whether a failure is real, whatever the simulation has refused.
func needsNoSuspect(f *kernel.Failure) bool {
	return f.Kind == simgo.KindRace || f.Kind == simgo.KindLeak || f.Kind == failure.KindDeterminism
}

// Refusal says why the simulation could not go on with the run, or returns "".
func (u *Test) Refusal() string {
	f := u.sim.Failure()
	if f == nil {
		return ""
	}
	first, _, _ := strings.Cut(f.Message, "\n")
	switch f.Kind {
	case simgo.KindRealIO:
		return first
	case kernel.KindPanic:
		_, what, _ := strings.Cut(first, RefusalPrefix)
		return what
	}
	return ""
}

// RefusalPrefix begins the panic of a function that cannot work in a simulation. The patched package testing has a copy.
const RefusalPrefix = "not simulated: "

func (u *Test) refusedCall() string {
	if refused := u.Machine.Files.Refused(); len(refused) > 0 {
		r := refused[0]
		return "it asks for " + cmp.Or(r.What, "the system call "+r.Call) + at(r.At)
	}
	if refused := u.Machine.Net.Refused(); len(refused) > 0 {
		r := refused[0]
		if r.Server != "" {
			return fmt.Sprintf("it dials %s%s, a server on the real machine", r.Server, at(r.At))
		}
		return fmt.Sprintf("its network call%s is refused: %s", at(r.At), r.Why)
	}
	return ""
}

// at returns the words that add a place to a sentence. The place of a goroutine of the standard library is empty.
func at(place string) string {
	if place == "" {
		return ""
	}
	return " at " + place
}

func (u *Test) hiddenFile() string {
	for _, missing := range u.Machine.Files.Missing(u.Machine.Node) {
		if dir, name := path.Split(missing); dir == "/usr/bin/" { // a node's PATH has it, and the real PATH may have more
			if program := realProgram(name); program != "" {
				return "it looks for the program " + program
			}
		}
	}
	for _, hidden := range slices.DeleteFunc(u.Machine.Files.Hidden(), u.isOfRealServer) {
		return "it looks at " + hidden + ", which differs on the real machine"
	}
	return ""
}

// realPrograms has the results of realProgram, because each run of a test looks for the same programs.
var realPrograms sync.Map //faultline:allow package-var it is a cache

// realProgram returns the path of a program on the real machine, or "".
func realProgram(name string) string {
	if program, ok := realPrograms.Load(name); ok {
		return program.(string)
	}
	program, err := exec.LookPath(name)
	if err != nil {
		program = ""
	}
	realPrograms.Store(name, program)
	return program
}

func (u *Test) unknownHost() string {
	for _, server := range u.Machine.Net.Missing(u.Machine.Node) {
		if !strings.Contains(server, ":") {
			return "it looks up the host " + server
		}
	}
	return ""
}

// memoryUse says how the run has relied on real memory, or returns "".
func (u *Test) memoryUse() string {
	collected, finalizer, statistics := u.runtime.MemoryUse()
	switch {
	case collected != "" && finalizer != "":
		return "it calls runtime.GC at " + collected + ", but the finalizer, cleanup or weak pointer from " + finalizer + " is never collected"
	case statistics != "":
		return "it reads memory statistics at " + statistics + ", and those are made up"
	}
	return ""
}

func (u *Test) cCode() string {
	for _, pkg := range u.runtime.CPackages() {
		return "it calls C code of " + pkg + ", which does not see the simulated files and clock"
	}
	return ""
}

// A test polls for a server outside if it has asked so often in vain, and has not ended after so much virtual time. A test
// that only checks its retries has given up by then.
const (
	pollingTries = 10
	pollingTime  = time.Minute
)

// checkPolling ends the run of an existing test that waits for a server outside the simulation.
func (u *Test) checkPolling() {
	if u.Body != nil || u.ended || u.Usual != (Usual{}) || u.sim.Now().Sub(0) < pollingTime {
		return
	}
	if u.Machine.Net.Outside() >= pollingTries {
		u.fail(simgo.KindRealIO, simgo.KindRealIO, "it keeps waiting for a server: "+cmp.Or(u.unknownHost(), u.refusedCall()))
	}
}
