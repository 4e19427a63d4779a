package state

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"
)

// longLists return the order with an index.
var longLists = map[string]func(i int) order{
	"distinct": func(i int) order { return order{name: fmt.Sprint("product ", i), total: i % 7} },
	"alike":    func(int) order { return order{name: "lamp"} },
	"by time":  func(i int) order { return order{name: "lamp", days: i} },
}

// workOn returns a function that learns a list of n items. It then compares a right list, a list with one wrong time,
// and a list in which every item is wrong.
func workOn(tb testing.TB, n int, orderAt func(int) order) func() {
	s := shop{rand.New(rand.NewPCG(1, 1)), jsonList, idForms[2], time.RFC3339}
	orders := make([]order, n)
	for i := range orders {
		orders[i] = orderAt(i)
	}
	want, shifted, right := s.show(1, orders), s.show(3, orders), s.show(1, orders)
	orders[n/2].days = -5
	oneWrong := s.show(1, orders)
	for i := range orders {
		orders[i].total += 10
	}
	allWrong := s.show(1, orders)
	return func() {
		m := NewMask(nil)
		m.Learn(shifted, want)
		if !m.Matches(right, want) || len(m.Diff(oneWrong, want)) != 1 || len(m.Diff(allWrong, want)) == 0 {
			tb.Errorf("a verdict on %d items is wrong", n)
		}
	}
}

// Each comparison of two items allocates, so allocations measure the work on a busy machine too.
func TestCostIsLinear(t *testing.T) {
	for name, orderAt := range longLists {
		short, long := testing.AllocsPerRun(1, workOn(t, 100, orderAt)), testing.AllocsPerRun(1, workOn(t, 1000, orderAt))
		if long > 15*short {
			t.Errorf("%s: ten times the items take %.0f times the allocations", name, long/short)
		}
	}
}

func BenchmarkLists(b *testing.B) {
	for _, name := range []string{"distinct", "alike", "by time"} {
		for _, n := range []int{1000, 10000} {
			b.Run(fmt.Sprint(name, "/", n), func(b *testing.B) {
				work := workOn(b, n, longLists[name])
				b.ReportAllocs()
				for b.Loop() {
					work()
				}
			})
		}
	}
}
