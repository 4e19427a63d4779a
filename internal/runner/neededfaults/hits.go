package neededfaults

import (
	"cmp"
	"maps"
	"slices"
	"sort"
	"strings"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/variant"
	"github.com/hmdsefi/faultline/kernel"
)

// A fault with a rate hits single messages or disk operations. A schedule has each hit as a choice, and a replay repeats
// the hits even without the fault. So they are removed and located on their own.

// FaultOfHit returns the kind and the nodes of a choice that is a hit. The kind is empty for other choices.
func FaultOfHit(c kernel.Choice) fault.Fault {
	area, rest, _ := strings.Cut(c.Point, "/")
	nodes, what, _ := strings.Cut(rest, "/")
	switch kind := fault.Kind(what); {
	case area == "net":
		return fault.Fault{Kind: fault.Kind("message-" + what), Nodes: strings.Split(nodes, ">")}
	case area == "disk" && (kind == fault.ReadFail || kind == fault.WriteFail || kind == fault.SyncFail):
		return fault.Fault{Kind: kind, Nodes: []string{nodes}}
	case area == "sql":
		return fault.Fault{Kind: fault.Kind("sql-" + what), Nodes: []string{nodes}}
	case area == "code":
		return fault.Fault{Kind: fault.Kind("buggify " + plain(what)), Nodes: []string{nodes}}
	}
	return fault.Fault{}
}

// neededHits returns the first and the last hit that the failure needs of each kind. The hits before and after those
// leave the schedule.
func (s *causeSearch) neededHits() (needed []neededFault) {
	byKind := map[fault.Kind][]kernel.Choice{}
	for _, c := range s.schedule.Choices {
		if kind := FaultOfHit(c).Kind; kind != "" {
			byKind[kind] = append(byKind[kind], c)
		}
	}
	for _, kind := range slices.Sorted(maps.Keys(byKind)) {
		hits := byKind[kind]
		if s.adopt(variant.WithoutChoices(s.schedule, hits)) {
			continue
		}
		slices.SortStableFunc(hits, func(a, b kernel.Choice) int { return cmp.Compare(a.Time, b.Time) })
		last := sort.Search(len(hits)-1, func(i int) bool { return s.adopt(variant.WithoutChoices(s.schedule, hits[i+1:])) })
		earlier := sort.Search(last, func(n int) bool { return s.adopt(variant.WithoutChoices(s.schedule, hits[:last-n])) })
		needed = append(needed, s.locateHit(hits[last], hits))
		if earlier > 0 {
			needed = append(needed, s.locateHit(hits[last-earlier], hits))
		}
	}
	return needed
}

// locateHit finds the place of a hit, and the other hits at that place.
func (s *causeSearch) locateHit(hit kernel.Choice, all []kernel.Choice) neededFault {
	f := neededFault{Fault: FaultOfHit(hit)}
	calls := moments(s.recorded.Moments(f.Nodes))
	placeOfHit := func(c kernel.Choice) string {
		if strings.HasPrefix(c.Point, "code/") { // its name says where it is
			return ""
		}
		return placeOf(calls.activityAt(c.Time.Sub(0)))
	}
	f.place = placeOfHit(hit)
	for _, c := range all {
		if c.Point == hit.Point && placeOfHit(c) == f.place {
			f.hits = append(f.hits, c)
		}
	}
	return f
}
