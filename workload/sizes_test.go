package workload_test

import (
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/workload"
)

func TestLargeValues(t *testing.T) {
	const limit = 70_000
	limited := func(serve func(f *front, c command) reply) func(*front, command) reply {
		return func(f *front, c command) reply {
			if len(c.Value) > limit {
				return reply{Failure: "too large"}
			}
			return serve(f, c)
		}
	}
	cutAt := func(size int) func(*front, command) reply {
		return limited(func(f *front, c command) reply {
			c.Value = c.Value[:min(len(c.Value), size)]
			return f.apply(c)
		})
	}
	for _, c := range []struct {
		name    string
		serve   func(*front, command) reply
		largest int
		want    string
	}{
		{name: "within the limit", serve: limited((*front).apply)},
		{name: "the last byte is lost", serve: cutAt(limit - 1), want: "-70000bz with 69999 bytes"},
		{name: "the test has a lower limit", serve: cutAt(5000), largest: 5000},
		{name: "the test has short values", serve: cutAt(100), largest: 1},
		{name: "the end is overwritten", want: "bz with wrong bytes", serve: limited(func(f *front, c command) reply {
			if len(c.Value) > 1<<16 {
				c.Value = c.Value[:len(c.Value)-1] + "x"
			}
			return f.apply(c)
		})},
		{name: "the client cannot read it", serve: func(f *front, c command) reply {
			r := f.apply(c)
			size := len(r.Text) + len(strings.Join(r.List, ""))
			for _, change := range r.Changes {
				size += len(change.Value)
			}
			if size > 100_000 && c.Do != "dequeue" {
				return reply{Failure: "the response is too large"}
			}
			return r
		}},
	} {
		for _, name := range []string{"keys", "log", "queue", "stream"} {
			t.Run(c.name+"/"+name, func(t *testing.T) {
				seeds := uint64(40)
				if c.want == "" {
					seeds = 6
				}
				wantVerdict(t, seeds, c.want, func(w *faultline.World) {
					opt := workload.Options{Without: workload.Progress, Takeover: time.Second / 2, LargestValue: c.largest}
					workload.Add(w, opt, addFronts(w, c.serve).workloads(name)...)
					w.Faults(fault.Rules{{Kind: fault.Kill, Every: time.Second, For: fault.Span{Min: time.Millisecond, Max: time.Second / 2}, Target: fault.Target{Nodes: []string{"n3"}}}})
				})
			})
		}
	}
}
