package findings

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/internal/finding"
)

// findRace completes the cause of a race from the accesses of its run.
func (f *inquiry) findRace(all accesses, fileOf func(place string) string) {
	if f.blameTransaction(all, fileOf) {
		return
	}
	// The order of locks causes a deadlock. A hold or a stale read of its run can belong to another bug.
	if victim := slices.IndexFunc(all, access.isDeadlockVictim); victim >= 0 && f.Cause.Outage != "" {
		f.Cause.Code = []string{"a deadlock at " + all[victim].lines[0]}
		f.locateDeadlock(all, all[victim])
		return
	}
	if failed, ok := fatalStatement(all); ok && f.Cause.Promise == finding.GetNoError {
		if strings.Contains(failed.err, sqliteBusy) {
			f.Advice, f.Cause.Root = busyAdvice, sqliteBusy+" on "+withoutNumbers(failed.by.node)
			f.Location = all.locationOf(failed.lines, finding.FailedStatement)
			return
		}
		f.Cause.Code = append(f.Cause.Code, withoutValues(failed.err)+" at "+failed.lines[0])
	}
	if stale := staleWrites(all); len(stale) > 0 {
		f.Cause.Code = append(f.Cause.Code, linesOf(stale))
	}
}

// blameTransaction makes a shared transaction the cause, and reports whether there is one.
func (f *inquiry) blameTransaction(all []access, fileOf func(place string) string) bool {
	line := sharedTransaction(all)
	if line != "" {
		f.Advice = "two requests have used one transaction, which began at " + line
		f.Cause.Root = stableOutage("a shared transaction from "+line, fileOf)
		f.pointAt(line, finding.Begins)
	}
	return line != ""
}

// These mark the errors with which the servers end one transaction of a deadlock.
const postgresDeadlock, mysqlDeadlock = "40P01", "(error 1213)"

func (a access) isDeadlockVictim() bool {
	isDeadlock := strings.Contains(a.err, postgresDeadlock) || strings.Contains(a.err, mysqlDeadlock)
	return isDeadlock && len(a.lines) > 0
}

// sqliteBusy is SQLite's own text for SQLITE_BUSY, which every driver passes on.
const sqliteBusy = "database is locked"

const busyAdvice = "SQLite returned \"" + sqliteBusy + "\"\n" +
	"open it with _txlock=immediate and a busy_timeout of some seconds, or use only one connection"

// fatalStatement returns the last statement that has failed, unless its request has then used more data or
// has given a good answer. Files do not count, because it may write a log.
func fatalStatement(all []access) (_ access, ok bool) {
	hasGoneOn := map[actor]bool{}
	for _, a := range slices.Backward(all) {
		if a.err != "" && a.by.task != 0 && len(a.lines) > 0 && !hasGoneOn[a.by] {
			return a, true
		}
		hasGoneOn[a.by] = hasGoneOn[a.by] || a.isGoodAnswer || len(a.Objects) > 0 && !a.isFile
	}
	return access{}, false
}

// sharedTransaction returns the line that has begun a transaction in which two requests have sent statements, or "".
func sharedTransaction(all []access) string {
	first := map[string]access{}
	for _, a := range all {
		switch begin, isOpen := first[a.transaction]; {
		case a.transaction == "" || a.by.task == 0 || len(a.lines) == 0:
		case !isOpen:
			first[a.transaction] = a
		case begin.by != a.by:
			return begin.lines[0]
		}
	}
	return ""
}

// staleWrite has all accesses from a read to a change of the same data by the same actor. Another actor
// changes that data in between, or has yet to commit its change at the read.
type staleWrite []access

func staleWrites(all []access) (found []staleWrite) {
	for i, write := range all {
		if !write.Changes || len(write.lines) == 0 {
			continue
		}
		byAnyone, byRequest := false, false
		for k, earlier := range slices.Backward(all[:i]) {
			if !earlier.touches(write) {
				continue
			}
			if earlier.by != write.by {
				byAnyone = byAnyone || earlier.Changes
				byRequest = byRequest || earlier.Changes && earlier.by.task != 0
				continue
			}
			// A cleaner sweeps whole tables, so it does not count for a table that the read has only joined.
			isJoined := !earlier.isFile && earlier.Objects[0].Name != write.Objects[0].Name
			isOvertaken := byRequest || byAnyone && !isJoined
			if !earlier.Changes && (isOvertaken || isUncommittedAt(all, k, write)) {
				found = append(found, all[k:i+1])
			}
			break
		}
	}
	return found
}

// isUncommittedAt reports whether another actor has changed the data of a write before all[read], in a
// transaction that goes on afterward.
func isUncommittedAt(all []access, read int, write access) bool {
	return slices.ContainsFunc(all[:read], func(change access) bool {
		continues := func(a access) bool { return a.transaction == change.transaction }
		isRival := change.Changes && change.by != write.by && change.touches(write)
		return isRival && change.transaction != "" && slices.ContainsFunc(all[read:], continues)
	})
}

// linesOf names the reads and the writes.
func linesOf(all []staleWrite) string {
	var pairs []string
	for _, stale := range all {
		pairs = append(pairs, withoutCommonCallers(stale[0].lines, stale[len(stale)-1].lines))
	}
	slices.Sort(pairs)
	return strings.Join(slices.Compact(pairs), "; ")
}

// withoutCommonCallers names a read and a write up to the function that leads to both. That function must change,
// whichever handler has called it.
func withoutCommonCallers(read, write []string) string {
	for len(read) > 1 && len(write) > 1 && read[len(read)-1] == write[len(write)-1] {
		read, write = read[:len(read)-1], write[:len(write)-1]
	}
	return fmt.Sprint(read, write)
}
