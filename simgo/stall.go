package simgo

import (
	"cmp"
	"runtime"
	"slices"
	"strings"
	"time"
	_ "unsafe" // for go:linkname

	"github.com/hmdsefi/faultline/kernel"
)

// A failure that needs a stall is a race, or comes from a sleep that is too short. This file has the observations and the
// experiment that tell the two apart.

// dueTimers visits the places that have set the timers of a process which are due.
//
//go:linkname dueTimers runtime.simDueTimersHook
var dueTimers func(process uint32, monotonic int64, visit func(pc, usersLine uintptr))

// Overtaker is a timer, a ticker or a sleep that has fired while a goroutine was stalled.
type Overtaker struct {
	At      string // where it was set, such as store.go:139
	InCode  bool   // that place is in the user's own modules, and in no test file
	Repeats bool   // a timer from that place has fired before
}

// stallLog is what a run knows about its stalls.
type stallLog struct {
	until      kernel.Time // when the last stall ends
	goroutines []who       // that have stalled
	overtakers []Overtaker
	setters    []timerSetter // of all timers that have fired, also outside of stalls

	lengths map[uint64]time.Duration // of the given stalls, if they stop the clocks; by what they are about
}

// Overtakers returns the timers that have fired during stalls, in the order in which they last did. It needs a run with
// a full trace.
func (r *Runtime) Overtakers() []Overtaker { return r.stallLog.overtakers }

// StopClocksInStalls makes all clocks stand still during the stalls of a replay. Networks and disks go on meanwhile, but
// no timer fires. So a failure that remains needs only an order of events. Call it after [Runtime.LimitStalls].
func (r *Runtime) StopClocksInStalls(replay []kernel.Choice) {
	r.options.stallLimit = 1 // the goroutine goes on as soon as the clocks do
	r.stallLog.lengths = map[uint64]time.Duration{}
	for _, c := range replay {
		if IsStall(c) {
			r.stallLog.lengths[cmp.Or(c.Of, c.N)] = StallTime(c)
		}
	}
}

// noteStall is called in the event in which a stall has begun.
func (r *Runtime) noteStall(d *choice) {
	log := &r.stallLog
	length, stopsClocks := log.lengths[cmp.Or(d.given, d.key)]
	if !stopsClocks {
		length = StallTime(kernel.Choice{Value: int64(d.value)})
	}
	log.until = max(log.until, r.sim.Now().Add(length))
	log.goroutines = append(log.goroutines, who{d.started, d.ordinal})
	if stopsClocks {
		r.stopClocksIfStalled()
		r.sim.After(length, r.stopClocksIfStalled)
	}
}

func (r *Runtime) stopClocksIfStalled() {
	isStalled := r.sim.Now() < r.stallLog.until
	for _, n := range r.sim.Nodes() {
		n.StopClocks(isStalled, isStalled)
	}
}

// noteDueTimers is called before the timers of a process fire.
func (p *Process) noteDueTimers(due int64) {
	if !p.runtime.options.stacks {
		return
	}
	log := &p.runtime.stallLog
	isStalled := len(log.goroutines) > 0 && p.runtime.sim.Now() <= log.until
	dueTimers(p.number, due, func(pc, usersLine uintptr) {
		setter := timerSetter{pc, usersLine}
		if !slices.Contains(log.setters, setter) {
			log.setters = append(log.setters, setter)
		}
		if counts := p.runtime.firedTimers; counts != nil {
			counts[setter]++
		}
		if isStalled {
			log.addOvertaker(setter)
		}
	})
}

// timerSetter has the return addresses of the call that has set a timer.
type timerSetter struct {
	innermost uintptr // outside of the standard library
	users     uintptr // in the user's own modules; 0 if a dependency works for nobody
}

// addOvertaker notes a timer. A timer that a dependency sets for the code is the code's own. A timer that it sets for
// tests keeps its place in the dependency, which all those tests share.
func (log *stallLog) addOvertaker(setter timerSetter) {
	lines := linesOf([]uintptr{setter.users}, 1, isUsersFrame)
	inCode := len(lines) > 0 && !strings.HasSuffix(lines[0].File, "_test.go")
	if !inCode {
		lines = linesOf([]uintptr{setter.innermost}, 1, UnderTest)
	}
	if len(lines) == 0 {
		return
	}
	timer := Overtaker{At: lines[0].String(), InCode: inCode}
	isSame := func(o Overtaker) bool { return o.At == timer.At }
	timer.Repeats = slices.ContainsFunc(log.overtakers, isSame)
	log.overtakers = append(slices.DeleteFunc(log.overtakers, isSame), timer)
}

// PacerOf returns the package of a function, if that package is a dependency that has waited for a timer on behalf of a
// test file. A mock clock does so to let goroutines catch up. Otherwise it returns "". It needs a run with a full trace.
func (r *Runtime) PacerOf(function string) string {
	pkg, _ := packageOfSymbol(function)
	isInDependency := func(f runtime.Frame) bool {
		own, _ := packageOfSymbol(f.Function)
		return own == pkg && UnderTest(f) && !isUsersFrame(f)
	}
	for _, setter := range r.stallLog.setters {
		users := linesOf([]uintptr{setter.users}, 1, isUsersFrame)
		isForTest := len(users) > 0 && strings.HasSuffix(users[0].File, "_test.go")
		if isForTest && len(linesOf([]uintptr{setter.innermost}, 1, isInDependency)) > 0 {
			return pkg
		}
	}
	return ""
}

// StuckAfterStall returns where a goroutine waits that has stalled, has waited since before a moment, and can never
// continue. Only the go statements in ended count. The frame is zero if there is no such goroutine. Call it when a
// program exits, in a run with a full trace.
func (r *Runtime) StuckAfterStall(moment kernel.Time, ended Starts) runtime.Frame {
	isSuspect := func(i goroutineInfo) bool {
		hasStalled := slices.Contains(r.stallLog.goroutines, who{i.started, i.ordinal})
		return hasStalled && ended[i.started] && i.waitsForGoroutine() && i.since < epoch+int64(moment)
	}
	if !r.options.stacks || moment <= r.stallLog.until || !slices.ContainsFunc(goroutineInfos(0, false), isSuspect) {
		return runtime.Frame{}
	}
	door.findLeaks(true)
	for _, g := range r.Goroutines() {
		frames := g.info.frames()
		if i := slices.IndexFunc(frames, UnderTest); i >= 0 && isSuspect(g.info) && g.info.leaked {
			return frames[i]
		}
	}
	return runtime.Frame{}
}
