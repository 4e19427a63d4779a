package shrinker

import (
	"slices"
	"testing"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/kernel"
)

// Fates follow operations that come before them, and only a few fates do.
func TestFollow(t *testing.T) {
	op := func(at int64) item {
		return item{choice: &kernel.Choice{Point: "work/c/op", N: uint64(at), Value: at, Time: kernel.Time(at)}}
	}
	fate := func(n uint64, at int64) item {
		return item{choice: &kernel.Choice{Point: "net/c>n1/drop", N: n, Value: 1, Time: kernel.Time(at)}}
	}
	numbers := func(lists [][]item) (out [][]uint64) {
		for _, list := range lists {
			var ns []uint64
			for _, e := range list {
				ns = append(ns, e.choice.N)
			}
			out = append(out, ns)
		}
		return out
	}
	early, late := fate(5, 10), fate(18, 30)
	rest := []item{early, late}
	got := numbers(renumberLater([]item{op(20)}, rest))
	if want := [][]uint64{{5, 17}, {5, 16}, {5, 15}}; !slices.EqualFunc(got, want, slices.Equal) {
		t.Errorf("without one operation fates are %v, want %v", got, want)
	}
	got = numbers(renumberLater([]item{op(1), op(2), op(3), op(4)}, rest))
	if want := [][]uint64{{1, 14}, {1, 18}, {5, 14}, {3, 16}, {3, 18}, {5, 16}, {5, 10}}; !slices.EqualFunc(got, want, slices.Equal) {
		t.Errorf("without four operations fates are %v, want %v", got, want)
	}
	waits := fault.Fault{When: fault.Trigger{Op: "sync", Nth: 3}}
	if lists := renumberLater([]item{op(1)}, []item{{fault: &waits}, early}); len(lists) != 7 || lists[0][0].fault.When.Nth != 2 || waits.When.Nth != 3 {
		t.Errorf("%d lists in which a fault that waits follows", len(lists))
	}
	many := slices.Repeat([]item{late}, maxRenumbered+1)
	for name, lists := range map[string][][]item{
		"no fate is later":   renumberLater([]item{op(40)}, rest),
		"many fates":         renumberLater([]item{op(1)}, many),
		"a fate is gone":     renumberLater([]item{early}, rest),
		"nothing is gone":    renumberLater(nil, rest),
		"a fault is gone":    renumberLater([]item{{fault: &fault.Fault{}}}, rest),
		"a number below one": renumberLater([]item{op(1)}, []item{fate(1, 30)}),
	} {
		if lists != nil {
			t.Errorf("%s: %v", name, numbers(lists))
		}
	}
	if late.choice.N != 18 {
		t.Error("the fate itself was changed")
	}
}
