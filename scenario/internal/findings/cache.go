package findings

import (
	"cmp"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/internal/finding"
)

// staleEntry is an entry of a cache that was read although its data had changed.
type staleEntry struct {
	fill   access // has stored the entry
	source access // has read the data for the entry
	change access // has changed that data since
}

// blameCache looks for entries of Redis that a request has left stale. A missing invalidation also
// spoils many runs with races and faults, so each such run notes the write that lacks it.
func (f *inquiry) blameCache(all accesses) {
	if !f.Cause.IsOfFields() {
		return
	}
	isPlain := f.Cause.Damage == finding.StaleCache && f.Cause.Trigger == finding.NoFault
	for _, stale := range all.staleEntries(f.Cause.Fields) {
		write := stale.change.lines[all.pastWrappers(stale.change.lines)]
		if !slices.Contains(f.Cause.StaleAfter, write) {
			f.Cause.StaleAfter = append(f.Cause.StaleAfter, write)
		}
		if isPlain { // the blamed step has made the last change
			f.Cause.StaleAfter = []string{write}
			f.locateStaleEntry(all, stale)
		}
	}
}

// locateStaleEntry points at the write. If its request updates other entries of the cache, the
// invalidation belongs into the function that does both.
func (f *inquiry) locateStaleEntry(all accesses, stale staleEntry) {
	f.Location = all.locationOf(stale.change.lines, finding.Write)
	if update, ok := all.last(func(a access) bool { return a.isCommand && a.by == stale.change.by && a.isWrite() }); ok {
		i, _ := fork(stale.change.lines, update.lines)
		f.Location = locationAt(stale.change.lines, i, finding.Write)
	}
	i, _ := fork(stale.fill.lines, stale.source.lines)
	f.Location.Other = finding.Line{Place: stale.fill.lines[i], Role: finding.FillsCache}
	f.Cause.Places = []string{f.Location.At.Place}
}

// staleEntries returns the stale entries that have served the last reads of some wrong fields.
// They are ordered by their changes.
func (all accesses) staleEntries(fields []string) (entries []staleEntry) {
	isSeen := map[string]bool{}
	for i, hit := range slices.Backward(all) {
		if !hit.isCommand || hit.Changes || len(hit.Objects) == 0 || isSeen[hit.Objects[0].Name] {
			continue
		}
		if !slices.ContainsFunc(fields, func(field string) bool { return strings.HasSuffix(field, " "+hit.read) }) {
			continue
		}
		isSeen[hit.Objects[0].Name] = true
		fills := func(a access) bool { return a.isCommand && a.isWrite() && a.touches(hit) }
		if fill, ok := all[:i].last(fills); ok && !slices.ContainsFunc(all[i:], fills) { // a miss fills it again
			entries = append(entries, all[:i].changesBehind(fill)...)
		}
	}
	slices.SortStableFunc(entries, func(a, b staleEntry) int { return cmp.Compare(a.change.at, b.change.at) })
	return entries
}

// changesBehind returns the later changes of the rows from which an entry was made.
func (all accesses) changesBehind(fill access) (entries []staleEntry) {
	for _, source := range all {
		if source.by != fill.by || source.at > fill.at || source.isCommand || len(source.Objects) == 0 || len(source.lines) == 0 {
			continue
		}
		for k, change := range all {
			isRival := change.isWrite() && change.by != fill.by && change.touches(source)
			if isRival && all[all.commitOf(k)].at > source.at {
				entries = append(entries, staleEntry{fill, source, change})
			}
		}
	}
	return entries
}
