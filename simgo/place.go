package simgo

import (
	"cmp"
	"fmt"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
)

// Caller returns the place in a program that has called the simulation, such as
// store.go:139: the innermost one outside of the standard library and the simulator. It is
// empty if there is none.
func Caller() string {
	var pcs [128]uintptr // a database translated from C has a deep stack
	stack := pcs[:runtime.Callers(2, pcs[:])]
	if calledBySQLite(stack) {
		if f, ok := statementSender(); ok {
			return placeOf(f)
		}
	}
	return innermost(stack)
}

// FileCaller returns the code for which the running goroutine uses a file. It has no lines if a library does so on a
// goroutine of its own.
func (p *Process) FileCaller() fact.Caller {
	caller := fact.Caller{InDatabase: p.InDatabase()}
	if own, _, _ := currentCallers(); own[0] != 0 || caller.InDatabase {
		for _, frame := range p.currentCode().Stack {
			caller.Lines = append(caller.Lines, frame.String())
		}
	}
	return caller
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
	modules := []string{"golang.org/x/sys/", "github.com/fsnotify/fsnotify.", "modernc.org/", sqliteDriver + "."}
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

// places remembers go statements, for records.
type places map[uintptr]goStatement

// goStatement says where a goroutine was started. Both fields are empty for the main goroutine.
type goStatement struct {
	place    string // see starter
	function string // of the standard library, if there is no such place
}

func (p places) at(pc uintptr) goStatement {
	s, ok := p[pc]
	if !ok {
		if s.place = starter(pc); s.place == "" {
			if f, _ := runtime.CallersFrames([]uintptr{pc}).Next(); inLibrary(f.File) {
				s.function = f.Function
			}
		}
		p[pc] = s
	}
	return s
}

// of names a go statement: by its place in the program, by the function of the standard library that has it, or as
// main for the main goroutine.
func (p places) of(pc uintptr) string {
	s := p.at(pc)
	return cmp.Or(s.place, s.function, "main")
}

// goroutine returns a goroutine as a fact. The result is zero for a goroutine that no line of the program has started.
func (p places) goroutine(w who) fact.Goroutine {
	if s := p.at(w.started); w.ordinal != 0 && s.function == "" {
		return fact.Goroutine{Number: int(w.ordinal), Started: s.place}
	}
	return fact.Goroutine{}
}

// Actor returns the goroutine for which the running goroutine reads or writes. The result is zero if that is not
// known, and in a run without a full trace.
func (p *Process) Actor() fact.Goroutine {
	if p.runtime.sim.Level() != kernel.LevelFull {
		return fact.Goroutine{}
	}
	if author, ok := p.relayedAuthor(); ok {
		return author.Goroutine
	}
	return p.runtime.places.goroutine(door.actor())
}

// nameTurns adds to the record of turns which goroutines had them, by where they were
// started. turns is how many there were since the beginning of the run.
func (r *Runtime) nameTurns(turns uint64) {
	if r.sim.Level() != kernel.LevelFull {
		return
	}
	last := door.lastTurns()
	size := uint64(len(last))
	const usual = 8 // so that these lists need no allocation
	names, times := make([]string, 0, usual), make([]int, 0, usual)
	var ran []fact.Goroutine
	for n := max(r.turns, turns-min(turns, size)); n < turns; n++ {
		turn := last[n%size]
		name := r.places.of(turn.started)
		if i := slices.Index(names, name); i >= 0 {
			times[i]++
		} else {
			names, times = append(names, name), append(times, 1)
		}
		if g := r.places.goroutine(turn); g.Number != 0 && !slices.Contains(ran, g) {
			ran = append(ran, g)
		}
	}
	fact.Ran.Add(r.sim, ran)
	for i, n := range times {
		if n > 1 {
			names[i] += " ×" + strconv.Itoa(n)
		}
	}
	r.sim.Annotate("goroutines", strings.Join(names, ", "))
}
