package linear_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/check/linear"
	"github.com/hmdsefi/faultline/history"
)

func writeCall(v any) call {
	return call{func(any) linear.Call { return linear.Write("k", v) }, nil, fmt.Sprint("w", v)}
}

func readCall(v any) call {
	return call{func(v any) linear.Call { return linear.Read("k", v) }, v, fmt.Sprint("r", v)}
}

// drawUnique draws an operation on a register with deletes and swaps, whose values are written once.
func drawUnique(r *rand.Rand, unique int) call {
	var known any = r.IntN(8)
	if r.IntN(3) == 0 {
		known = nil
	}
	switch r.IntN(6) {
	case 0, 1:
		return writeCall(unique)
	case 2:
		return writeCall(nil)
	case 3:
		return readCall(known)
	}
	swapped := r.IntN(3) == 0
	return call{func(any) linear.Call { return linear.CompareAndSwap("k", known, unique, swapped) }, nil, fmt.Sprint("cas", known, unique, swapped)}
}

func TestPrunedSearchAgainstOracle(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 7))
	verdicts := map[linear.Verdict]int{}
	for i := range *histories / 2 {
		draw := drawUnique
		if i%4 == 0 {
			draw = kinds[1].draw // it repeats its values
		}
		h, m := random(r, draw), linear.Register(toCall)
		crowd(h)
		left := slices.DeleteFunc(h.Operations(), func(o history.Operation) bool { return o.Status == history.Fail })
		res := linear.RunPruned(m, h.All())
		if verdicts[res.Verdict]++; (res.Verdict == linear.OK) != possible(&m, m.Init(), left) {
			t.Fatalf("got %v, and the oracle disagrees, of\n%s", res, lines(h))
		}
		if res.Verdict == linear.Violated {
			confirm(t, h, m, res, left)
		}
	}
	if min(verdicts[linear.OK], verdicts[linear.Violated]) < *histories/20 {
		t.Errorf("the verdicts are %v; the comparison needs many of both", verdicts)
	}
}

// TestWritesThatEndAtOnce has the history of a store after a heal: many writes return together, and only a later read shows
// which write came last.
func TestWritesThatEndAtOnce(t *testing.T) {
	for want, last := range map[linear.Verdict]any{linear.OK: 0, linear.Violated: 1} {
		event := uint64(0)
		h := history.New(func() (time.Duration, uint64) { event++; return time.Duration(event), event })
		h.Invoke("deleter", "put", writeCall(nil)).OK(nil)
		var writes []*history.Op
		for v := range 40 {
			writes = append(writes, h.Invoke(fmt.Sprint("c", v), "put", writeCall(v)))
		}
		for _, w := range writes {
			w.OK(nil)
		}
		h.Invoke("reader", "get", readCall(0)).OK(0)
		h.Invoke("reader", "get", readCall(last)).OK(last)
		res, err := linear.Checker{Model: linear.Register(toCall), Steps: 100_000}.Run(h.All())
		if err != nil || res.Verdict != want {
			t.Errorf("with a last read of %v: %v, %v; want %v", last, res, err, want)
		}
	}
}

func TestLongEasyHistoryIsNotSearchedTwice(t *testing.T) {
	const operations = 12_000 // more than the first share of steps
	event := uint64(0)
	h := history.New(func() (time.Duration, uint64) { event++; return time.Duration(event), event })
	for range operations {
		h.Invoke("c", "put", writeCall(nil)).OK(nil)
	}
	res, err := linear.Checker{Model: linear.Register(toCall), Steps: operations + 1000}.Run(h.All())
	if err != nil || res.Verdict != linear.OK {
		t.Errorf("got %v, %v", res, err)
	}
}

func TestPrunedSearchKnowsTheInitialValue(t *testing.T) {
	event := uint64(0)
	h := history.New(func() (time.Duration, uint64) { event++; return time.Duration(event), event })
	h.Invoke("c", "put", writeCall("a")).OK(nil)
	h.Invoke("c", "put", writeCall("initial")).OK(nil)
	h.Invoke("c", "get", readCall("initial")).OK("initial")
	m := linear.Register(toCall)
	m.Init = func() any { return "initial" }
	if res := linear.RunPruned(m, h.All()); res.Verdict != linear.OK {
		t.Error(res)
	}
}
