package shrinker

import (
	"slices"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
)

func nobody(fault.Kind) []string { return nil }

// Two faults of a kind become one on the nodes of both, or on all.
func TestJoin(t *testing.T) {
	a, b := power("a", time.Second, "n2"), power("b", 1050*time.Millisecond, "n1", "n2")
	joined := item{fault: &b, index: 5}.join(item{fault: &a, index: 3}, nobody)
	var got []string
	for _, e := range joined {
		got = append(got, e.describe(nil))
	}
	want := []string{"1.05s power loss on n1, n2 for 100ms", "1s power loss on n1, n2 for 100ms", "1s power loss on n1, n2 for 150ms"}
	if !slices.Equal(got, want) || joined[0].index != 5 || joined[1].index != 3 {
		t.Errorf("joined: %q", got)
	}
	everyone := func(fault.Kind) []string { return []string{"n1", "n2", "n3"} }
	if wide := (item{fault: &a}).join(item{fault: &b}, everyone); len(wide) != len(joined)+2 ||
		!slices.ContainsFunc(wide, func(e item) bool { return e.describe(nil) == "1s power loss on n1, n2, n3 for 100ms" }) {
		t.Errorf("%d ways to join faults on some or all nodes, want %d", len(wide), len(joined)+2)
	}
	b.When.Op = "sync"
	if n := len(item{fault: &a}.join(item{fault: &b}, nobody)); n != 2 {
		t.Errorf("%d ways to join a fault that waits and one that does not, want 2", n)
	}
	b.When.Op = ""
	b.At += time.Second
	if n := len(item{fault: &a}.join(item{fault: &b}, nobody)); n != 2 {
		t.Errorf("%d ways to join faults that do not meet, want 2", n)
	}
	b.Kind = fault.Kill
	if n := len(item{fault: &a}.join(item{fault: &b}, nobody)); n != 0 {
		t.Errorf("%d ways to join a power loss and a kill", n)
	}
	a.Kind, a.Amount, a.For = fault.ClockStep, -3*time.Second, 0
	joined = item{fault: &a}.join(item{fault: &b, index: 7}, nobody)
	if len(joined) != 1 || joined[0].describe(nil) != "2.05s clock-step-down on n1, n2 for 100ms, by -3s, which kills the process" || joined[0].fault.Amount != a.Amount || joined[0].index != 7 {
		t.Errorf("a clock step and a kill are joined to %q", joined[0].describe(nil))
	}
	a.Kind = fault.ClockOffset
	var amounts []time.Duration
	for _, e := range (item{fault: &b}).join(item{fault: &a}, nobody) {
		amounts = append(amounts, e.fault.Amount)
	}
	if !slices.Equal(amounts, []time.Duration{-3 * time.Second, 3 * time.Second}) {
		t.Errorf("an offset, which begins and ends, and a kill are joined to steps by %v", amounts)
	}
}

// A failure that needs only the kill of a fault is shown with a plain kill.
func TestSimplerKindIsTriedFirst(t *testing.T) {
	for kind, want := range map[fault.Kind]fault.Kind{fault.ClockStepDown: fault.Kill, fault.CrashLoop: fault.Kill, fault.CrashRecovery: fault.PowerLoss} {
		f := power("a", time.Second, "n1", "n2")
		f.Kind, f.Count = kind, 3
		if first := weakerFault(&f)[0].fault; first.Kind != want || first.Count != 0 {
			t.Errorf("the first variant of %s is %+v", kind, first)
		}
	}
}

// How often a fault does something is made less too.
func TestWeakerCount(t *testing.T) {
	f := power("a", time.Second, "n1")
	f.Kind, f.Count = fault.CrashLoop, 10
	var counts []int64
	for _, e := range weakerFault(&f) {
		if e.fault.Kind == f.Kind && e.fault.Count != f.Count {
			counts = append(counts, e.fault.Count)
		}
	}
	if !slices.Equal(counts, []int64{1, 5}) {
		t.Errorf("10 times is weaker as %v", counts)
	}
	g := f
	g.Kind = fault.Kill
	if (item{fault: &f}).key() == (item{fault: &g}).key() {
		t.Error("faults of two kinds have one key")
	}
}
