package isolation

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"reflect"
	"runtime"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hmdsefi/gograph"
	"github.com/hmdsefi/gograph/connectivity"

	"github.com/hmdsefi/faultline/history"
)

var big = flag.Int("transactions", 1_000_000, "transactions of BenchmarkList")

// serialLists makes a strictly serializable history of transactions on lists:
// ten processes, two to four accesses each, half of them reads, and a new key
// after 50 appends, as is usual for such workloads.
func serialLists(n int) *history.History {
	event := uint64(0)
	h := history.New(func() (time.Duration, uint64) { return time.Duration(event), event })
	r := rand.New(rand.NewPCG(1, 1))
	type slot struct {
		name string
		list []int
	}
	keys := make([]slot, 10)
	made := 0
	fresh := func() slot { made++; return slot{name: fmt.Sprint("k", made)} }
	for i := range keys {
		keys[i] = fresh()
	}
	names := make([]string, 10)
	open := make([]*history.Op, 10)
	for i := range names {
		names[i] = fmt.Sprint("c", i)
	}
	value := 0
	for h.Len() < n {
		event++
		c := r.IntN(10)
		op := open[c]
		if op == nil {
			open[c] = h.Invoke(names[c], "txn", nil)
			continue
		}
		for range 2 + r.IntN(3) {
			k := &keys[r.IntN(len(keys))]
			if r.IntN(2) == 0 {
				op.Read(k.name, k.list[:len(k.list):len(k.list)])
				continue
			}
			value++
			k.list = append(k.list, value)
			op.Append(k.name, value)
			if len(k.list) == 50 {
				*k = fresh()
			}
		}
		op.OK(nil)
		open[c] = nil
	}
	return h
}

// BenchmarkList checks a history of a million transactions on lists.
func BenchmarkList(b *testing.B) {
	h := serialLists(*big)
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	before := m.HeapAlloc
	var top atomic.Uint64
	done := make(chan struct{})
	go func() {
		for {
			select {
			case <-done:
				return
			case <-time.After(20 * time.Millisecond):
				var m runtime.MemStats
				runtime.ReadMemStats(&m)
				top.Store(max(top.Load(), m.HeapAlloc))
			}
		}
	}()
	for b.Loop() {
		r, err := Checker{}.Run(h.All())
		if err != nil || len(r.Found) > 0 || r.Transactions < *big-10 { // some are still running
			b.Fatalf("%v, %v", r, err)
		}
	}
	close(done)
	b.ReportMetric(float64(top.Load())/(1<<20), "peak-MB")
	b.ReportMetric(float64(before)/(1<<20), "history-MB")
}

// BenchmarkRegister checks the same transactions on registers.
func BenchmarkRegister(b *testing.B) {
	ops := serialLists(*big / 10).Operations()
	for i := range ops {
		for j := range ops[i].Txn {
			a := &ops[i].Txn[j]
			if list, ok := a.Value.([]int); !ok {
				a.Type = history.AccessWrite
			} else if a.Value = nil; len(list) > 0 {
				a.Value = list[len(list)-1]
			}
		}
	}
	for b.Loop() {
		r, err := Checker{}.Run(func(yield func(*history.Operation) bool) {
			for i := range ops {
				if !yield(&ops[i]) {
					return
				}
			}
		})
		if err != nil || len(r.Found) > 0 || r.Incomplete {
			b.Fatalf("%v, %v", r, err)
		}
	}
}

// BenchmarkComponents compares gograph with the compact search.
func BenchmarkComponents(b *testing.B) {
	for _, n := range []int{1000, 10_000, 100_000} {
		g := randomGraph(n, 4*n, 1)
		b.Run(fmt.Sprintf("gograph/nodes=%d", n), func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				gographComponents(g, data)
			}
		})
		b.Run(fmt.Sprintf("compact/nodes=%d", n), func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				g.components(data)
			}
		})
	}
}

func randomGraph(nodes, edges int, seed uint64) *graph {
	r := rand.New(rand.NewPCG(seed, 2))
	arcs := make([]arc, edges)
	for i := range arcs {
		arcs[i] = arc{int32(r.IntN(nodes)), edge{to: int32(r.IntN(nodes)), kind: kind(1 << r.IntN(3))}}
	}
	return newGraph(nodes, arcs)
}

// TestComponents: gograph and the compact search find the same components.
func TestComponents(t *testing.T) {
	for seed := range uint64(200) {
		g := randomGraph(2+int(seed), 2*int(seed), seed)
		for _, kinds := range []kind{ww, ww | wr, data} {
			if got, want := g.components(kinds), gographComponents(g, kinds); !reflect.DeepEqual(got, want) {
				t.Fatalf("seed %d: the components are %v, want %v", seed, got, want)
			}
		}
	}
}

// gographComponents is the reference for graph.components.
func gographComponents(g *graph, kinds kind) (out [][]int32) {
	gg := gograph.New[int32](gograph.Directed())
	for n := range int32(g.nodes()) {
		gg.AddVertexByLabel(n)
	}
	for n := range int32(g.nodes()) {
		for _, e := range g.out(n) {
			if e.kind&kinds != 0 {
				_, _ = gg.AddEdge(gg.GetVertexByID(n), gg.GetVertexByID(e.to)) // it fails only for a duplicate
			}
		}
	}
	for _, vertices := range connectivity.Tarjan(gg) {
		var nodes []int32
		for _, v := range vertices {
			nodes = append(nodes, v.Label())
		}
		if slices.Sort(nodes); len(nodes) > 1 {
			out = append(out, nodes)
		}
	}
	slices.SortFunc(out, slices.Compare)
	return out
}
