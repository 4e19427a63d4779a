package linear_test

import (
	"math/rand/v2"
	"testing"

	"github.com/hmdsefi/faultline/check/linear"
	"github.com/hmdsefi/faultline/history"
)

// registerCalls are operations of a register with deletes and swaps.
func registerCalls() func(r *rand.Rand, i int) func() linear.Call {
	var value any
	return func(r *rand.Rand, i int) func() linear.Call {
		switch old := value; r.IntN(6) {
		case 0, 1:
			return func() linear.Call { value = i; return linear.Write("k", i) }
		case 2:
			return func() linear.Call { value = nil; return linear.Write("k", nil) }
		case 3:
			return func() linear.Call {
				swaps := value == old
				if swaps {
					value = i
				}
				return linear.CompareAndSwap("k", old, i, swaps)
			}
		}
		return func() linear.Call { return linear.Read("k", value) }
	}
}

// incrementCalls are operations of a counter that grows by 1.
func incrementCalls() func(r *rand.Rand, i int) func() linear.Call {
	var count int64
	return func(r *rand.Rand, _ int) func() linear.Call {
		if r.IntN(2) == 0 {
			return func() linear.Call { count++; return linear.Add("c", 1) }
		}
		return func() linear.Call { return linear.Count("c", count) }
	}
}

// exchanged returns the calls of a history in which two operations have each other's call and result.
func exchanged(call func(*history.Operation) linear.Call, ops []history.Operation, a, b int) func(*history.Operation) linear.Call {
	return func(op *history.Operation) linear.Call {
		switch op.ID {
		case a:
			return call(&ops[b])
		case b:
			return call(&ops[a])
		}
		return call(op)
	}
}

// TestDirectChecks disturbs correct histories. The direct checks must never contradict the search, and must find
// the violations that the search finds. Long histories must all be decided.
func TestDirectChecks(t *testing.T) {
	for _, c := range []struct {
		name    string
		calls   func() func(r *rand.Rand, i int) func() linear.Call
		model   func(func(*history.Operation) linear.Call) linear.Model
		percent int // of the violations that the direct checks must find
	}{
		{"queue", queueCalls, linear.Queue, 100},
		{"log", logCalls, linear.Log, 100},
		{"counter", incrementCalls, linear.Counter, 100},
		{"register", registerCalls, linear.Register, 90},
	} {
		judge := func(seed uint64, n, clients, unknown int) (*linear.Result, string) {
			r := rand.New(rand.NewPCG(seed, 2))
			h, call := correct(r, n, clients, unknown, c.calls())
			m := c.model(exchanged(call, h.Operations(), r.IntN(n), r.IntN(n)))
			result, err := linear.Checker{Model: m, Steps: 300_000}.Run(h.All())
			if err != nil {
				t.Fatal(err)
			}
			return result, linear.Refute(m, h.All())
		}
		t.Run(c.name, func(t *testing.T) {
			violations, found := 0, 0
			for seed := range uint64(*histories / 4) {
				result, why := judge(seed, 12, 3, 2)
				if why != "" && result.Verdict != linear.Violated {
					t.Fatalf("seed %d: the direct checks say %q, but %v", seed, why, result)
				}
				if result.Verdict == linear.Violated {
					violations++
				}
				if why != "" {
					found++
				}
			}
			if violations == 0 || 100*found < c.percent*violations {
				t.Errorf("the direct checks find %d of %d violations; want %d%%", found, violations, c.percent)
			}
			for seed := range uint64(*histories / 200) {
				if result, _ := judge(seed, 300, 16, 20); result.Verdict == linear.Unknown {
					t.Errorf("seed %d: %v", seed, result)
				}
			}
		})
	}
}
