package simgo

import (
	"fmt"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
)

// Caller returns the place in a program that has called the simulation, such as
// store.go:139: the innermost one outside of the standard library and the simulator. It is
// empty if there is none.
func Caller() string {
	var pcs [128]uintptr // a database translated from C has a deep stack
	return innermost(pcs[:runtime.Callers(2, pcs[:])])
}

// innermost returns the innermost place of a stack that is in the code that is tested, if
// possible outside of modules that stand for C. It is empty if there is none.
func innermost(stack []uintptr) string {
	found := ""
	frames := runtime.CallersFrames(stack)
	for more := len(stack) > 0; more; { // functions that are inlined come first
		var f runtime.Frame
		if f, more = frames.Next(); !UnderTest(f) {
			continue
		}
		if !standsForC(f.Function) {
			return placeOf(f)
		}
		if found == "" {
			found = placeOf(f)
		}
	}
	return found
}

// standsForC reports whether a function is of a module that makes system calls for others, or
// that was translated from C. Its lines tell a reader nothing.
func standsForC(function string) bool {
	modules := []string{"golang.org/x/sys/", "github.com/fsnotify/fsnotify.", "modernc.org/"}
	return slices.ContainsFunc(modules, func(module string) bool { return strings.HasPrefix(function, module) })
}

// place returns the file and the line of a return address. It is empty outside of the
// code that is tested, such as for the main goroutine.
func place(pc uintptr) string { return innermost([]uintptr{pc}) }

// starter is place for a go statement. It also names the goroutine of a timer.
func starter(pc uintptr) string {
	if f, _ := runtime.CallersFrames([]uintptr{pc}).Next(); f.Function == "time.goFunc" {
		return "time.AfterFunc"
	}
	return place(pc)
}

func placeOf(f runtime.Frame) string { return fmt.Sprintf("%s:%d", filepath.Base(f.File), f.Line) }

// places remembers the places of go statements, for records.
type places map[uintptr]string

// of returns the go statement of a goroutine: its place in the program, the function of the
// standard library that has it, or main for the main goroutine.
func (p places) of(pc uintptr) string {
	text, ok := p[pc]
	if !ok {
		if text = starter(pc); text == "" {
			text = "main"
			if f, _ := runtime.CallersFrames([]uintptr{pc}).Next(); inLibrary(f.File) {
				text = f.Function
			}
		}
		p[pc] = text
	}
	return text
}

// nameTurns adds to the record of turns which goroutines had them, by where they were
// started. turns is how many there were since the beginning of the run.
func (r *Runtime) nameTurns(turns uint64) {
	if r.sim.Level() != kernel.LevelFull {
		return
	}
	last := door.lastTurns()
	size := uint64(len(last))
	var names []string
	times := map[string]int{}
	for n := max(r.turns, turns-min(turns, size)); n < turns; n++ {
		name := r.places.of(last[n%size])
		if times[name]++; times[name] == 1 {
			names = append(names, name)
		}
	}
	fact.Ran.Add(r.sim, slices.Clone(names))
	for i, name := range names {
		if times[name] > 1 {
			names[i] = fmt.Sprintf("%s ×%d", name, times[name])
		}
	}
	r.sim.Annotate("goroutines", strings.Join(names, ", "))
}
