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

	isShrunk  bool
	hits      []fault.Kind // single messages or disk operations; only after shrinking
	isOfOrder bool         // goroutines run in an unusual order; only after shrinking
}

// needsOf reads a run. shrunk is its schedule, or nil if it was not shrunk.
func needsOf(x *run.Result, shrunk *fault.Schedule) needs {
	injector := x.System.Injector
	n := needs{isShrunk: shrunk != nil}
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
	if place, isAtSite := n.site(); isAtSite && len(n.hits) == 0 {
		return "when " + wording.AtPlace(&n.faults[0], place)
	}
	var names []string
	for _, f := range n.faults {
		brief := fault.Fault{Kind: f.Kind, Nodes: f.Nodes, Peers: f.Peers}
		names = append(names, strings.TrimSuffix(brief.Text(), ", "+brief.Strength()))
	}
	for _, kind := range n.hits {
		names = append(names, cmp.Or(messageHits[kind].words, string(kind)))
	}
	switch {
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
func (n needs) removeFrom(s *fault.Schedule, alsoLater bool) *fault.Schedule {
	fewer := *s
	fewer.Faults = slices.DeleteFunc(slices.Clone(s.Faults), func(f fault.Fault) bool {
		return n.has(f.Kind) && (f.Outcome == fault.Fired || alsoLater) && !strings.HasPrefix(f.ID, "script/")
	})
	if len(fewer.Faults) == len(s.Faults) {
		return nil
	}
	return &fewer
}

// has reports whether a kind of fault does what some needed fault has done.
func (n needs) has(kind fault.Kind) bool {
	info, _ := kind.Info()
	isAlike := func(f fault.Fault) bool {
		needed, _ := f.Kind.Info()
		areCrashes := TriggerOf(kind) >= finding.Kill && TriggerOf(f.Kind) >= finding.Kill
		return f.Kind == kind || info.Effects&needed.Effects != 0 || areCrashes
	}
	causesHit := func(hit fault.Kind) bool { return hit == kind || info.Effects&messageHits[hit].effects != 0 }
	return slices.ContainsFunc(n.faults, isAlike) || slices.ContainsFunc(n.hits, causesHit)
}
