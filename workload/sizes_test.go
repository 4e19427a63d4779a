package workload_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/workload"
)

// writtenBy returns the value that a command writes. In a transaction that is the value of the first step.
func writtenBy(c *command) *string {
	switch {
	case c.Do == "list":
		return new(string)
	case len(c.Steps) > 0:
		return &c.Steps[0].Value
	}
	return &c.Value
}

func TestLargeValues(t *testing.T) {
	skipIfShort(t)
	const limit = 70_000
	limited := func(serve func(f *front, c command) reply) func(*front, command) reply {
		return func(f *front, c command) reply {
			if len(*writtenBy(&c)) > limit {
				return reply{Failure: "too large"}
			}
			return serve(f, c)
		}
	}
	cutAt := func(size int) func(*front, command) reply {
		return limited(func(f *front, c command) reply {
			value := writtenBy(&c)
			*value = (*value)[:min(len(*value), size)]
			return f.apply(c)
		})
	}
	for _, c := range []struct {
		name    string
		serve   func(*front, command) reply
		largest int
		want    string
		only    string // the workloads that the case is about
	}{
		{name: "within the limit", serve: limited((*front).apply)},
		{name: "the last byte is lost", serve: cutAt(limit - 1), want: "-70000bz with 69999 bytes"},
		{name: "the test has a lower limit", serve: cutAt(5000), largest: 5000},
		{name: "the test has short values", serve: cutAt(100), largest: 1},
		{name: "the end is overwritten", want: "bz with wrong bytes", serve: limited(func(f *front, c command) reply {
			if value := writtenBy(&c); len(*value) > 1<<16 {
				*value = (*value)[:len(*value)-1] + "x"
			}
			return f.apply(c)
		})},
		{name: "the client cannot read it", want: "add this to workload.Options: LargestValue: ", only: "keys log stream set lists", serve: func(f *front, c command) reply {
			r := f.apply(c)
			size := len(r.Text) + len(strings.Join(r.List, "")) - len(*writtenBy(&c))
			for _, change := range r.Changes {
				size += len(change.Value)
			}
			if size > 100_000 && c.Do != "dequeue" {
				return reply{Failure: "the response is too large"}
			}
			return r
		}},
		{name: "one server cuts it off", want: "add this to workload.Options: LargestValue: ", only: "keys", serve: func(f *front, c command) reply {
			r := f.apply(c)
			if f.node.Name() == "n3" {
				r.Text = r.Text[:min(len(r.Text), 1<<20)]
			}
			return r
		}},
		{name: "a cursor has less room", only: "set", serve: func(f *front, c command) reply {
			if c.Do == "list" && len(c.Value) > 2000 {
				return reply{Failure: "the cursor is too long"}
			}
			return limited((*front).apply)(f, c)
		}},
		{name: "a text cannot grow beyond the limit", only: "lists", serve: limited(func(f *front, c command) reply {
			isTooLong := func(s workload.Step) bool {
				return s.Do == workload.Append && len(f.agreed.texts[s.Key]+s.Value) > limit
			}
			if slices.ContainsFunc(c.Steps, isTooLong) {
				return reply{Refusal: "too long"}
			}
			return f.apply(c)
		})},
	} {
		for _, name := range []string{"keys", "log", "queue", "stream", "set", "lists", "registers"} {
			if c.only != "" && !slices.Contains(strings.Fields(c.only), name) {
				continue
			}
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

// Only n1 gets the values that are too large to copy.
func TestValueThatIsNotCopiedNamesItsLimit(t *testing.T) {
	for largest, want := range map[int]string{0: "add this to workload.Options: LargestValue: 65536", 65536: ""} {
		wantVerdict(t, 1, want, func(w *faultline.World) {
			s := addFronts(w, func(f *front, c command) reply {
				r := f.apply(c)
				if f.node.Name() != "n1" {
					r.List = slices.DeleteFunc(slices.Clone(r.List), func(entry string) bool { return len(entry) > 100_000 })
				}
				return r
			})
			workload.Add(w, workload.Options{Level: workload.Eventual, Within: 2 * time.Second, LargestValue: largest}, s.log())
			w.Faults(nil)
		})
	}
}
