package workload

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/workload/internal/anomaly"
	"github.com/hmdsefi/faultline/workload/internal/baseline"
	"github.com/hmdsefi/faultline/workload/internal/check"
	"github.com/hmdsefi/faultline/workload/internal/ops"
)

// This file tests the [Retention] of a [Stream].

// TryLimits takes a change to each limit of the retention. No other run is long enough for that.
func (s *stream) TryLimits(r *baseline.Run) {
	limits := r.Spec.Retention
	if limits.Changes > 1 && !s.FromNow {
		first := r.Succeed(s.Touch).Operation
		s.writeBehind(r, first, limits.Changes-2)
		r.Find(s.checkKept(r, first, fmt.Sprint("Retention.Changes is ", limits.Changes)))
	}
	if limits.Age > 0 && !s.FromNow && !r.HasFailed() {
		first := r.Succeed(s.Touch).Operation
		if _, ok := r.AwaitEndOf(first, limits.Age, "Retention.Age"); ok {
			r.Find(s.checkKept(r, first, fmt.Sprint("Retention.Age is ", limits.Age)))
		}
	}
}

// writeBehind makes up to some writes after a first one. It makes fewer if their positions show further changes.
func (s *stream) writeBehind(r *baseline.Run, first *history.Operation, writes int) {
	var distance, step position
	for i := 0; i < writes && int(distance+2*step) <= writes+1 && !r.HasFailed(); i++ {
		if got := r.Succeed(s.Touch); !r.HasFailed() {
			reached := ops.OutputOf[position](got.Operation) - ops.OutputOf[position](first)
			distance, step = reached, max(step, reached-distance)
		}
	}
}

// checkKept makes one more write. A server that delivers that write must deliver an earlier one too, unless the retention
// lets it discard that change by then. limit names the promise.
func (s *stream) checkKept(r *baseline.Run, write *history.Operation, limit string) *anomaly.Anomaly {
	latest := r.Write(s.Touch)
	for i := 0; i < len(r.Names) && !r.HasFailed(); i++ {
		got, isCompacted, _ := s.collect(r, r.Names[i], 1, latest)
		has := map[string]bool{}
		for _, change := range got {
			has[change.Value] = true
		}
		if !isCompacted || !has[latest] || has[valueOf(write)] {
			continue
		}
		for _, later := range r.History.Of(s.Name()) { // the latest change that is gone has the best claim
			if publishFunction.Is(later) && later.Status == history.OK && !has[valueOf(later)] {
				write = later
			}
		}
		var asked history.Operation // a subscription of this moment
		r.Simulator(func() {
			asked.Input, asked.Invoke = ops.Input{Args: subscription{}}, history.Point{Time: r.Now(), Event: r.Parts.Sim.Event()}
		})
		if s.AtLeastOnce { // only the position of a later write bounds the number of copies
			r.Succeed(s.Touch)
		}
		if in := s.test.checker.InputOf(s, nil); s.feedOf(in.Ops).mayDiscard(in, write, &asked) {
			return nil
		}
		age := (asked.Invoke.Time - write.Invoke.Time).Round(time.Millisecond)
		const format = "%s, and %s keeps only %d later changes %v after this write:\n  %v"
		return discarded(anomaly.Blame(fmt.Errorf(format, limit, r.Names[i], len(got), age, write), write))
	}
	return nil
}

// judgeCompactions demands that the declared retention allows each gap that a server has called a compaction.
func (f *feed) judgeCompactions(in check.Input) *anomaly.Anomaly {
	afterGaps := slices.DeleteFunc(slices.Clone(f.chains), func(c *chain) bool { return ops.ArgumentsOf[subscription](c.first).skipped == 0 })
	for i, c := range afterGaps {
		skipped := ops.ArgumentsOf[subscription](c.first).skipped
		for _, write := range slices.Backward(f.writes) {
			at := f.positionOf(write)
			isInGap := skipped <= at && at < c.from()
			wasNeverSeen := i == len(afterGaps)-1 && at == 0 && in.Readings != nil && f.isPassedOver(write) // any gap may have it
			mustLast := write.Status == history.OK && write.Return.Event < c.first.Invoke.Event && in.MustLast(write)
			if !mustLast || !isInGap && !wasNeverSeen {
				continue
			}
			if f.mayDiscard(in, write, c.first) { // and so all earlier writes
				break
			}
			claim := fmt.Sprintf("%s was told that the changes before position %d are compacted", c.first.Process, c.from())
			err := anomaly.Contradicts(claim, valueOf(write), write, cmp.Or(c.previous, c.first))
			return discarded(anomaly.Declarable(err, f.retentionFor(in, write, c.first)))
		}
	}
	return nil
}

// isPassedOver reports whether a subscriber has got a later change than a write with a value.
func (f *feed) isPassedOver(write *history.Operation) bool {
	return publishFunction.Is(write) && slices.ContainsFunc(f.receiving, func(receipt *history.Operation) bool { return f.isBefore(write, receipt) })
}

func discarded(err error) *anomaly.Anomaly {
	const harm = "a server has discarded a change that it must keep"
	return &anomaly.Anomaly{Check: anomaly.InOrder, Harm: harm, Err: fmt.Errorf("%s\n%w", harm, err)}
}

// mayDiscard reports whether the retention lets a server discard a write before a subscription begins.
func (f *feed) mayDiscard(in check.Input, write, subscription *history.Operation) bool {
	r := in.Spec.Retention
	return r.Changes > 0 && f.changesBetween(in, write, subscription) >= r.Changes ||
		r.Age > 0 && subscription.Invoke.Time-write.Invoke.Time >= r.Age ||
		slices.ContainsFunc(adminBetween(in, write, subscription), func(op *history.Operation) bool { return op.Function == r.Until })
}

// changesBetween returns how many changes may have followed a write before a subscription. Workloads may share their positions.
func (f *feed) changesBetween(in check.Input, write, subscription *history.Operation) (count int) {
	if f.AtLeastOnce {
		return f.positionsBetween(write, subscription)
	}
	latest := f.positionOf(write)
	for _, op := range in.History.All {
		function := ops.FunctionOf(op)
		isChange := function.IsWrite || function.Removes || len(ops.ValuesIn(op)) > 0
		if isChange && op != write && mayComeBetween(op, write, subscription) {
			count++
			if function.Workload == f.Name() {
				latest = max(latest, f.positionOf(op))
			}
		}
	}
	if f.positionOf(write) == 0 {
		return count
	}
	return max(count, int(latest-f.positionOf(write)))
}

// positionsBetween is like [feed.changesBetween] for a stream with copies, which no client can count. The position of a later write
// bounds their number.
func (f *feed) positionsBetween(write, resumed *history.Operation) int {
	at := cmp.Or(f.positionOf(write), ops.ArgumentsOf[subscription](resumed).skipped)
	for _, later := range f.writes {
		if later.Invoke.Event > resumed.Invoke.Event && f.positionOf(later) > 0 {
			return int(f.positionOf(later) - 1 - at)
		}
	}
	return math.MaxInt
}

// adminBetween returns the administrative operations that may have taken effect after a write, and before a subscription.
func adminBetween(in check.Input, write, subscription *history.Operation) []*history.Operation {
	return slices.DeleteFunc(slices.Clone(in.History.Admin), func(op *history.Operation) bool {
		_, hasTarget := ops.InputOf(op).Args.(ops.Target)
		return !hasTarget || !mayComeBetween(op, write, subscription)
	})
}

func mayComeBetween(op, first, last *history.Operation) bool {
	isOver := op.Status == history.Fail || op.Status == history.OK && op.Return.Event < first.Invoke.Event
	return !isOver && op.Invoke.Event < last.Invoke.Event
}

// retentionFor returns a declaration that would allow a server to discard a write.
func (f *feed) retentionFor(in check.Input, write, subscription *history.Operation) string {
	if admin := adminBetween(in, write, subscription); len(admin) > 0 {
		return fmt.Sprintf("workload.Retention{Until: %q}", admin[len(admin)-1].Function)
	}
	return fmt.Sprintf("workload.Retention{Changes: %d}, with the system's own limit", max(f.changesBetween(in, write, subscription), 1))
}
