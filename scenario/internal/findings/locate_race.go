package findings

import (
	"fmt"
	"slices"

	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/variant"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
)

// locateRace points at a stale read with its write, at a failed access with the write of its rival, or else at the line that was overtaken.
func (f *inquiry) locateRace(try variant.Try, full *run.Result, all accesses) {
	if len(f.Cause.Steps) > 0 {
		f.Cause.Race = fmt.Sprint(full.Failure.Check, f.Cause.Deviations, f.Cause.Outage)
	}
	if stale, ok := all.clearestStaleRead(); ok && f.Cause.Damage != finding.DirtyRead {
		f.pointBetween(all, side{stale.read.lines, finding.StaleRead}, side{stale.write.lines, finding.Write})
		if f.Cause.Damage == finding.RaceCondition && stale.overwrites() {
			f.Cause.Damage = finding.LostUpdate
		}
		return
	}
	if failed, ok := fatalStatement(all); ok && f.Cause.Damage == finding.ServerError {
		f.Location = all.locationOf(failed.lines, finding.FailedStatement)
		if rival, ok := all.rivalOf(failed, raceBeginning(full, all, failed)); ok {
			f.Location.Other = all.locationOf(rival.lines, finding.RivalsWrite).At
		}
		return
	}
	if f.locateFailedAccess(full, all) {
		return
	}
	// The trace has no accesses to memory. There, a number or a list that falls short is the only sign.
	isNoLoss := func(d kernel.Deviation) bool { return d.How != finding.TooLow && d.How != finding.Missing }
	if seen := f.Cause.Deviations; f.Cause.Damage == finding.RaceCondition && len(seen) > 0 && !slices.ContainsFunc(seen, isNoLoss) {
		f.Cause.Damage = finding.LostUpdate
	}
	held, _ := lastStrike(full)
	isHeld := len(held.stack) > 0
	usesStorage := slices.ContainsFunc(all.ofBlamedSteps(full), func(a access) bool { return len(a.Objects) > 0 })
	latest, _ := all.last(func(a access) bool { return isHeld && a.at <= held.at && a.sharesCallerWith(held.stack) })
	lastWrite, _ := all.last(func(a access) bool { return a.isWrite() && a.by == latest.by })
	switch {
	case isHeld && all.isWithinFileWrite(held):
		f.pointAt(held.stack[0], finding.Overtaken)
	case isHeld && f.Cause.Damage == finding.DirtyRead && f.locateGap(all, held, finding.Overtaken):
	case lastWrite.err != "": // The step has neither repeated that write nor made another.
		f.Location = all.locationOf(lastWrite.lines, finding.FailedStatement)
	case (!isHeld || !usesStorage) && f.locateInMemory(try, full, all):
	case isHeld:
		f.Location = all.locationOf(held.stack, finding.Overtaken)
	default:
		f.Location.At = finding.Line{Place: stalledLine(full), Role: finding.Overtaken}
	}
}

// isWithinFileWrite reports whether a call was held up between two changes that one line makes to one
// file, as os.WriteFile does. That line is not atomic, whoever calls it.
func (all accesses) isWithinFileWrite(held strike) bool {
	isOfLine := func(a access) bool { return a.isFile && a.isWrite() && slices.Equal(a.lines, held.stack) }
	first, ok := all.last(func(a access) bool { return a.at <= held.at && a.isFile && a.isWrite() })
	return ok && isOfLine(first) && slices.ContainsFunc(all, func(a access) bool {
		return a.at > held.at && isOfLine(a) && a.by == first.by && a.touches(first)
	})
}

// pointBetween makes two calls the location, and lets them join other failures.
func (f *inquiry) pointBetween(all accesses, at, other side) {
	f.Location = all.between(at, other)
	f.Cause.Places = []string{f.Location.At.Place + " " + f.Location.Other.Place}
}

// stalledLine returns where the first goroutine of a run has stalled, or "".
func stalledLine(full *run.Result) string {
	for r := range full.Sim().Records() {
		switches, _ := fact.Switches.Of(&r)
		if i := slices.IndexFunc(switches, func(s fact.Switch) bool { return s.Stall > 0 }); i >= 0 {
			return switches[i].At
		}
	}
	return ""
}

// staleRead is a read that misses a rival's change, and a write that its actor makes afterward.
// Unlike in a [staleWrite], that write can change other data.
type staleRead struct{ read, rival, write access }

func (s staleRead) overwrites() bool { return s.write.touches(s.read) && s.write.touches(s.rival) }

// clarity ranks stale reads. The right row matters most, because requests read many rows of a table.
func (s staleRead) clarity() (points int) {
	if s.read.mayBeRowOf(s.rival) {
		points += 8
	}
	if s.overwrites() {
		points += 4
	}
	if s.rival.by.task != 0 { // a cleaner sweeps whole tables
		points += 2
	}
	if s.overwrites() && s.read.loadsRow { // The write can carry the old values.
		points++
	}
	return points
}

// clearestStaleRead returns the stale read that most likely explains a race. Of equally clear
// reads it returns the first.
func (all accesses) clearestStaleRead() (best staleRead, ok bool) {
	for i, read := range all {
		if read.Changes || len(read.Objects) == 0 || len(read.lines) == 0 {
			continue
		}
		for _, s := range all.staleUsesOf(i) {
			if !ok || s.clarity() > best.clarity() {
				best, ok = s, true
			}
		}
	}
	return best, ok
}

// staleUsesOf returns the writes that rely on all[i] although a rival has changed its data.
func (all accesses) staleUsesOf(i int) (uses []staleRead) {
	read := all[i]
	for k := i + 1; k < len(all); k++ {
		write := all[k]
		if write.by != read.by {
			continue
		}
		if slices.Equal(write.lines, read.lines) && slices.Equal(write.Objects, read.Objects) {
			break // the actor has read the data again
		}
		if !write.isWrite() {
			continue
		}
		for r, rival := range all[:all.commitOf(k)] {
			if rival.Changes && rival.by != read.by && rival.touches(read) && all.commitOf(r) > i {
				uses = append(uses, staleRead{read, rival, write})
			}
		}
		if write.touches(read) {
			break
		}
	}
	return uses
}

// commitOf returns the index of the access with which all[i] takes effect for others.
func (all accesses) commitOf(i int) int {
	for k := len(all) - 1; k > i && all[i].transaction != ""; k-- {
		if all[k].transaction == all[i].transaction {
			return k
		}
	}
	return i
}

// mayBeRowOf reports whether two accesses can be about the same rows: the values that select the
// rows of one access are among the values of the other.
func (a access) mayBeRowOf(other access) bool {
	isWithin := func(some, all access) bool {
		return !slices.ContainsFunc(some.Objects, func(o fact.Object) bool {
			return o.Part != "" && !slices.Contains(all.Objects, o)
		})
	}
	return a.Objects[0].Name == other.Objects[0].Name && (isWithin(a, other) || isWithin(other, a)) || a.isFile
}

// locateDeadlock points at the statement that the database has aborted, and at the statement of
// the transaction that it has waited for.
func (f *inquiry) locateDeadlock(all accesses, victim access) {
	lines := []string{victim.lines[all.pastWrappers(victim.lines)]}
	waits := func(a access) bool { return a.hasWaited && a.by != victim.by && len(a.lines) > 0 }
	if other, ok := all.last(waits); ok {
		lines = append(lines, other.lines[all.pastWrappers(other.lines)])
	}
	f.Cause.Damage = finding.Deadlocked
	f.pointAtAll(lines, finding.Waits)
}
