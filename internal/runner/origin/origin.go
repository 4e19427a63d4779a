// Package origin remembers which code wrote each record of a run, and which code planned
// each event.
package origin

import (
	"runtime"
	"slices"
	"sort"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
)

// Log is what a run has done. Give its methods Wrote and Planned to the simulator.
type Log struct {
	Sim *kernel.Sim // set it before the first event

	ids     map[stack]uint32
	stacks  []stack
	records []wrote // by number
	plans   []plan  // in the order of events
}

// stack has the callers of a piece of code, innermost first.
type stack [40]uintptr

type wrote struct {
	event uint64
	stack uint32
}

type plan struct {
	event uint64 // in which it was made
	at    kernel.Time
	stack uint32
}

// Wrote is called after each record.
func (l *Log) Wrote() {
	if l.Sim == nil {
		l.records = append(l.records, wrote{}) // while the simulator is made
		return
	}
	l.records = append(l.records, wrote{l.Sim.Event(), l.here()})
}

// Planned is called after each event that is planned.
func (l *Log) Planned(at kernel.Time) {
	if l.Sim != nil {
		l.plans = append(l.plans, plan{l.Sim.Event(), at, l.here()})
	}
}

// here returns the number of the stack of what calls Wrote or Planned.
func (l *Log) here() uint32 {
	var s stack
	runtime.Callers(3, s[:])
	id, ok := l.ids[s]
	if !ok {
		if l.ids == nil {
			l.ids = map[stack]uint32{}
			l.stacks = append(l.stacks, stack{})
		}
		id = uint32(len(l.stacks))
		l.ids[s] = id
		l.stacks = append(l.stacks, s)
	}
	return id
}

// Frame is a call in the code under test.
type Frame struct {
	Func string // its name, with the path of the package
	File string
	Line int
}

// Record returns the code under test that wrote a record, innermost first; nil if it was
// the simulator.
func (l *Log) Record(index uint64) []Frame {
	if index >= uint64(len(l.records)) {
		return nil
	}
	return l.frames(l.records[index].stack)
}

// Event returns the code under test that did something in an event.
func (l *Log) Event(event uint64) [][]Frame {
	all := l.Plans(event, -1)
	first := sort.Search(len(l.records), func(i int) bool { return l.records[i].event >= event })
	for _, r := range l.records[first:] {
		if r.event != event {
			break
		}
		if frames := l.frames(r.stack); len(frames) > 0 {
			all = appendNew(all, frames)
		}
	}
	return all
}

// Plans returns the code under test that planned something in an event. If some of it was
// for the time at, only that is returned.
func (l *Log) Plans(event uint64, at kernel.Time) [][]Frame {
	var all, exact [][]Frame
	first := sort.Search(len(l.plans), func(i int) bool { return l.plans[i].event >= event })
	for _, p := range l.plans[first:] {
		if p.event != event {
			break
		}
		frames := l.frames(p.stack)
		if len(frames) == 0 {
			continue
		}
		all = appendNew(all, frames)
		if p.at == at {
			exact = appendNew(exact, frames)
		}
	}
	if exact != nil {
		return exact
	}
	return all
}

func appendNew(list [][]Frame, frames []Frame) [][]Frame {
	if slices.ContainsFunc(list, func(f []Frame) bool { return slices.Equal(f, frames) }) {
		return list
	}
	return append(list, frames)
}

func (l *Log) frames(id uint32) []Frame {
	if id == 0 {
		return nil
	}
	s := l.stacks[id]
	n := slices.Index(s[:], 0)
	if n < 0 {
		n = len(s)
	}
	var out []Frame
	for frames := runtime.CallersFrames(s[:n]); ; {
		f, more := frames.Next()
		if simgo.UnderTest(f) {
			out = append(out, Frame{f.Function, f.File, f.Line})
		}
		if !more {
			return out
		}
	}
}
