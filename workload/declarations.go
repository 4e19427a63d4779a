package workload

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/internal/runner/world/machines"
	"github.com/hmdsefi/faultline/workload/internal/cluster"
	"github.com/hmdsefi/faultline/workload/internal/ops"
	"github.com/hmdsefi/faultline/workload/internal/spec"
)

// Needs declares that the system needs more than a majority of its servers, by design. [Progress] then holds only while it has them.
// A failure of that promise prints the Needs that would allow it.
//
//	workload.Needs{Servers: []string{"coordinator"}}  // nothing replaces that server
//	workload.Needs{Quorum: 3, For: workload.Keys{}}   // each key has only one of three servers
type Needs struct {
	// Servers names the servers that nothing replaces, such as a coordinator or the only server of a shard. They count
	// toward the quorum.
	Servers []string
	// Quorum is like [Options.Quorum], and takes its place.
	Quorum int
	// For is the workload that needs them. Only its type counts. Nil means all workloads.
	For Workload
}

func (n Needs) addTo(t *test) error {
	servers := cluster.NamesOf(machines.Nodes(t.Parts.Machines.Group(machines.Servers)))
	switch unknown := cluster.Except(n.Servers, slices.Concat(servers, t.Names)); {
	case !t.Spec.Progress:
		return errors.New("Options.Without drops Progress, so Needs would have no effect; remove one of them")
	case len(n.Servers) == 0 && n.Quorum == 0:
		return errors.New("Needs is empty; set Servers or Quorum")
	case len(unknown) > 0:
		return fmt.Errorf("Needs.Servers has %q, which is no server; the servers are %q", unknown[0], servers)
	}
	need := spec.Need{Workload: nameOf(n.For), Servers: n.Servers, Quorum: n.Quorum}
	t.Spec.Needs, t.outline = append(t.Spec.Needs, need), fmt.Sprint(t.outline, need)
	return t.checkQuorum("Needs.Quorum", n.Quorum)
}

// nameOf returns the name of a workload's type. It returns "" for nil.
func nameOf(w Workload) string {
	if d, ok := w.(deduplicated); ok {
		w = d.Workload
	}
	if isNil(w) {
		return ""
	}
	return reflect.Indirect(reflect.ValueOf(w)).Type().Name()
}

func (t *test) checkQuorum(field string, quorum int) error {
	if quorum < 0 || quorum > len(t.Servers) {
		return fmt.Errorf("%s is %d; it must be from 0 to the %d servers that clients call", field, quorum, len(t.Servers))
	}
	return nil
}

// Retention declares when a [Stream] may discard a change. Any one of its limits allows that. Without a Retention, a subscriber
// that is told of a compaction has lost confirmed writes.
//
// The first run takes a change close to each limit. It pauses all servers for a long wait, as for [Deduplicated].
type Retention struct {
	// Changes is how many of its latest changes the system keeps at least, up to 10,000. It may be 0.
	Changes int
	// Age is how long it keeps a change at least. It may be 0. Subtract what the faults may add to a server's clock.
	Age time.Duration
	// Until is the name of an [Admin] that discards the earlier changes, such as "compact". It may be empty.
	Until string
}

func (r Retention) addTo(t *test) error {
	switch {
	case t.Spec.Retention != spec.Retention{}:
		return errors.New("Retention is passed twice; set all limits in one")
	case r == Retention{}:
		return errors.New("Retention is empty; set Changes, Age or Until")
	case r.Changes < 0:
		return fmt.Errorf("Retention.Changes is %d; it must not be negative", r.Changes)
	case r.Changes > spec.MostRetained:
		return fmt.Errorf("Retention.Changes is %d, and no run can test more than %d; lower the system's limit in the test", r.Changes, spec.MostRetained)
	}
	t.Spec.Retention = spec.Retention(r)
	return checkDuration("Retention.Age", r.Age, longestOption)
}

// Deduplicated returns a workload whose system promises that a repeated request takes effect once. Its functions must send
// something that identifies the request: [Call.RequestID], the placeholder {id} of [HTTP], or the unique value itself.
//
// Clients then repeat writes, also at other servers and long afterward. They repeat confirmed writes too, because the response
// might have been lost. They repeat no swap and no take, so w cannot be a [Lock], [Transactions] or an [Admin].
//
// window is how long the system remembers a request, and 0 means forever. The first run repeats a request near the end of that
// time, or after a day. It pauses all servers for a long wait, so a window of over 15 minutes needs pauses among the faults.
// The other runs repeat a request only if all faults end within the first half of its window, because a fault can delay a
// message. Without [Persistence], they repeat only after the faults.
func Deduplicated(w Workload, window time.Duration) Workload { return deduplicated{w, window} }

type deduplicated struct {
	Workload
	window time.Duration
}

func (d deduplicated) addTo(t *test) error {
	switch d.Workload.(type) {
	case Keys, Counter, Log, Queue, Set, Stream:
	default:
		return fmt.Errorf("Deduplicated cannot repeat the writes of %T; pass it Keys, Counter, Log, Queue, Set or Stream", d.Workload)
	}
	t.Spec.Windows[nameOf(d)], t.outline = d.window, fmt.Sprint(t.outline, d.window)
	return cmp.Or(checkDuration("the window of Deduplicated", d.window, longestOption), d.Workload.addTo(t))
}

// checkDeclarations demands that each declaration is about something that the test has.
func (t *test) checkDeclarations() error {
	for _, need := range t.Spec.Needs {
		if need.Workload != "" && !slices.Contains(t.Workloads, need.Workload) {
			return fmt.Errorf("Needs.For is %s, and the workloads of the test are %q; name one of them", need.Workload, t.Workloads)
		}
	}
	retention := t.Spec.Retention
	switch {
	case retention != spec.Retention{} && !slices.Contains(t.Workloads, publishFunction.Workload):
		return errors.New("Retention is about a Stream, and the test has none; remove it")
	case retention.Until != "" && !slices.ContainsFunc(t.admins, func(a ops.Admin) bool { return a.Name == retention.Until }):
		return fmt.Errorf("Retention.Until is %q, and no Admin has that name; pass that Admin to Add", retention.Until)
	}
	return t.checkQuorum("Options.Quorum", t.Spec.Quorum)
}

// demands names each thing that the test promises. A stronger test has all demands of a weaker test, unless a number differs.
func (t *test) demands() (names []string) {
	s := t.Spec
	for level := s.Level; level <= spec.Eventual; level++ {
		names = append(names, "the level "+level.String())
	}
	for _, demand := range []struct {
		isMade bool
		name   string
	}{
		{s.Durability, "the promise Durability"},
		{s.Persistence, "the promise Persistence"},
		{s.Convergence, "the promise Convergence"},
		{s.Progress, "the promise Progress"},
		{s.Cleanup, "the promise Cleanup"},
		{s.EmptyDisk, "the promise EmptyDisk"},
		{s.NewAddress, "the promise NewAddress"},
		{s.DamagedFiles, "the promise DamagedFiles"},
		{s.HungDisk, "the promise HungDisk"},
		{s.WrongClocks, "the promise WrongClocks"},
		{s.SmallDisk, "the promise SmallDisk"},
		{s.StaysUp, "the promise StaysUp"},
		{s.Quorum > 0, fmt.Sprint("the quorum of ", s.Quorum)},
		{s.Progress && len(s.Needs) == 0, "progress without Needs"},
		{len(s.Needs) > 0, fmt.Sprint("progress with only the needs ", s.Needs)},
		{slices.Contains(t.Workloads, publishFunction.Workload), fmt.Sprintf("the retention %+v", s.Retention)},
		{s.Within > 0, fmt.Sprint("the bound of ", s.Within)},
		{s.LargestValue == 0 || s.LargestValue >= ops.DefaultLargestValue, "large values"},
		{s.Lease > 0, fmt.Sprint("the lease of ", s.Lease)},
		{s.Tolerance > 0, fmt.Sprint("the tolerance of ", s.Tolerance)},
		{s.Tolerance > 0 && !s.FaultsExtend, "that faults extend no lifetime"},
		{t.backups != nil, "backups"},
	} {
		if demand.isMade {
			names = append(names, demand.name)
		}
	}
	return names
}
