package system

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/runner/choice"
	"github.com/hmdsefi/faultline/internal/runner/neededfaults"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/wording"
)

// needs are the faults of a failed run. Only after shrinking does its failure need them all.
type needs struct {
	faults []fault.Fault // have fired
	place  fault.Place   // of the only fault; zero unless that has struck a call

	isOfBaseline bool // the run is the first run of a workload, so no fault was drawn
	isOfSoak     bool // the workload has caused the faults, so the schedule lacks them

	isShrunk  bool
	hits      []fault.Kind // single messages or disk operations; only after shrinking
	admin     []string     // the administrative operations of a workload; only after shrinking
	isOfOrder bool         // goroutines run in an unusual order; only after shrinking
}

// needsOf reads a run. shrunk is its schedule, or nil if it was not shrunk.
func needsOf(x *run.Result, shrunk *fault.Schedule) needs {
	if x.IsBaseline {
		return needs{isOfBaseline: true}
	}
	injector := x.System.Injector
	n := needs{isShrunk: shrunk != nil, isOfSoak: slices.ContainsFunc(x.System.Sim.Choices(), choice.OfSoak)}
	for _, f := range injector.Faults() {
		if f.Outcome == fault.Fired {
			n.faults = append(n.faults, f)
		}
	}
	if len(n.faults) == 1 {
		n.place, _ = injector.Place(n.faults[0].ID)
	}
	if shrunk == nil {
		return n
	}
	for _, fate := range x.Fates {
		for _, c := range fate.AdminBeforeHarm() {
			if name := "the operation " + c.Function; !slices.Contains(n.admin, name) {
				n.admin = append(n.admin, name)
			}
		}
	}
	for _, c := range shrunk.Choices {
		if kind := neededfaults.FaultOfHit(c).Kind; kind != "" && !slices.Contains(n.hits, kind) {
			n.hits = append(n.hits, kind)
		}
		n.isOfOrder = n.isOfOrder || choice.OfScheduler(c)
	}
	return n
}

// site returns the call that the only fault has struck.
func (n needs) site() (_ fault.Place, ok bool) { return n.place, len(n.place.Lines) > 0 }

// messageHits has the words for a hit on a message, and what the faults do that cause such hits.
var messageHits = map[fault.Kind]struct {
	words   string
	effects fault.Effects
}{
	"message-drop":    {"a lost message", fault.LosesMessages},
	"message-dup":     {"a duplicate message", fault.RepeatsMessages},
	"message-late":    {"a late duplicate message", fault.RepeatsMessages},
	"message-delay":   {"a delayed message", fault.DelaysMessages},
	"message-corrupt": {"a corrupt message", fault.CorruptsMessages},
}

// mostNamed is how many faults a row names.
const mostNamed = 3

// String is like "after kill on n1 and a lost message".
func (n needs) String() string {
	if place, isAtSite := n.site(); isAtSite && len(n.hits)+len(n.admin) == 0 {
		return "when " + wording.AtPlace(&n.faults[0], place)
	}
	names := slices.Clone(n.admin)
	for _, f := range n.faults {
		brief := fault.Fault{Kind: f.Kind, Nodes: f.Nodes, Peers: f.Peers}
		names = append(names, strings.TrimSuffix(brief.Text(), ", "+brief.Strength()))
	}
	for _, kind := range n.hits {
		names = append(names, cmp.Or(messageHits[kind].words, string(kind)))
	}
	switch {
	case n.isOfBaseline:
		return "in the first run"
	case n.isOfSoak:
		return "in a soak run"
	case len(names) == 0 && n.isOfOrder:
		return "in an unusual order of goroutines"
	case len(names) == 0:
		return "without faults"
	case len(names) > 1 && !n.isShrunk:
		return "after " + human.Plural(len(names), "fault") + ", not shrunk"
	case len(names) > mostNamed:
		names = append(names[:mostNamed-1], fmt.Sprint(len(names)-mostNamed+1, " more"))
	}
	return "after " + strings.Join(names, " and ")
}

// removeFrom is [report.Diagnosis.Without]. It keeps the scripted faults, because the test's checks may rely on them.
func (n needs) removeFrom(s *fault.Schedule, scripted []string, alsoLater bool) *fault.Schedule {
	fewer := *s
	fewer.Faults = slices.DeleteFunc(slices.Clone(s.Faults), func(f fault.Fault) bool {
		return n.has(f.Kind) && (f.Outcome == fault.Fired || alsoLater) && !slices.Contains(scripted, f.ID)
	})
	if len(fewer.Faults) == len(s.Faults) {
		return nil
	}
	return &fewer
}

// has reports whether a kind of fault does what some needed fault has done.
func (n needs) has(kind fault.Kind) bool {
	return slices.ContainsFunc(n.faults, func(f fault.Fault) bool { return areAlike(kind, f.Kind) }) ||
		slices.ContainsFunc(n.hits, func(hit fault.Kind) bool { return causesHit(kind, hit) })
}

// areAmong reports whether the faults of another run can do all that the failure needs. Without shrinking it is not
// known which faults the failure needs, so one of them is enough.
func (n needs) areAmong(fired []fault.Fault) bool {
	isMissing := func(needed fault.Fault) bool {
		return !slices.ContainsFunc(fired, func(f fault.Fault) bool {
			return areAlike(f.Kind, needed.Kind) && TriggerOf(f.Kind) >= TriggerOf(needed.Kind)
		})
	}
	if !n.isShrunk {
		return len(n.faults) == 0 || slices.ContainsFunc(n.faults, func(f fault.Fault) bool { return !isMissing(f) })
	}
	// Only a full trace has the hits of a run. A hit that no kind of fault causes may be in any run.
	lacksCause := func(hit fault.Kind) bool {
		_, isFault := hit.Info()
		isOfFault := isFault || messageHits[hit].effects != 0
		return isOfFault && !slices.ContainsFunc(fired, func(f fault.Fault) bool { return causesHit(f.Kind, hit) })
	}
	return !slices.ContainsFunc(n.faults, isMissing) && !slices.ContainsFunc(n.hits, lacksCause)
}

// areAlike reports whether two kinds of fault have an effect in common.
func areAlike(a, b fault.Kind) bool {
	infoA, _ := a.Info()
	infoB, _ := b.Info()
	areCrashes := TriggerOf(a) >= finding.Kill && TriggerOf(b) >= finding.Kill
	return a == b || infoA.Effects&infoB.Effects != 0 || areCrashes
}

// causesHit reports whether a kind of fault causes such hits on messages or disk operations.
func causesHit(kind, hit fault.Kind) bool {
	info, _ := kind.Info()
	return hit == kind || info.Effects&messageHits[hit].effects != 0
}
