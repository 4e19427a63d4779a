package isolation_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/check/isolation"
	"github.com/hmdsefi/faultline/history"
)

// TestRegisterOrder are histories of registers in which only the order of the
// transactions tells the order of the versions.
func TestRegisterOrder(t *testing.T) {
	for _, c := range []struct {
		name, text string
		want       []string
		strongest  []isolation.Level
		why        string
	}{
		{"stale read", `
			a 1-2: write x 1
			b 3-4: write x 2
			c 5-6: read x 1`, []string{"G-single-realtime"}, []isolation.Level{sess},
			"T1 saw 1 in x, which T2's 2 replaced, because op 0 had returned before op 1 was called"},
		{"stale read of a session", `
			a 1-2: write x 1
			a 3-4: write x 2
			a 5-6: read x 1`, []string{"G-single-session"}, []isolation.Level{ser},
			"which T2's 2 replaced, because a wrote one after the other"},
		{"write skew after a setup", `
			z 1-2: write x 1, write y 2
			a 3-8: read x 1, write y 3
			b 4-7: read y 2, write x 4`, []string{"write skew"}, []isolation.Level{strSI},
			"T1 saw 1 in x, which T2's 4 replaced"},
		{"fractured read", `
			a 1-2: write x 1, write y 1
			b 1-2: write x 2, write y 2
			c 3-4: read x 1, read y 2
			d 3-4: read x 2, read y 1`, []string{"G-single"}, []isolation.Level{rc}, "came after both and saw"},
		{"long fork over versions", `
			z 1-2: write x 1, write y 1
			a 3-9: write x 2
			b 3-9: write y 2
			c 4-8: read x 2, read y 1
			d 4-8: read x 1, read y 2`, []string{"long fork"}, []isolation.Level{view}, "because op 4 came after both and saw 2"},
		{"in either order", `
			a 1-4: write x 1
			b 2-3: write x 2
			c 5-6: read x 1`, nil, []isolation.Level{strict}, ""},
		{"unknown and late", `
			a 1-: write x 1
			b 3-4: write x 2
			c 5-6: read x 2
			c 7-8: read x 1`, nil, []isolation.Level{strict}, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			r, err := isolation.Checker{}.Run(scene(t, c.text).All())
			if err != nil {
				t.Fatal(err)
			}
			text := ""
			for _, f := range r.Found {
				text += f.String() + "\n"
			}
			if got := names(r); !slices.Equal(got, c.want) && len(got)+len(c.want) > 0 || !strings.Contains(text, c.why) || r.Incomplete {
				t.Errorf("found %q, incomplete: %v, want %q with %q\n%s", got, r.Incomplete, c.want, c.why, text)
			}
			holds(t, r, c.strongest...)
		})
	}
}

// TestUndecided: a search that its limit ends is an error for the levels that it was
// about, and for no others.
func TestUndecided(t *testing.T) {
	h := scene(t, `
		a 1-2: write x 1
		b 3-4: write x 2
		c 5-6: read x 1`)
	r, err := isolation.Checker{Steps: 1}.Run(h.All())
	if err != nil || !r.Incomplete || !slices.Contains(r.Undecided, strict) || slices.Contains(r.Satisfied(), strict) || !slices.Contains(r.Satisfied(), rc) {
		t.Errorf("%+v, %v", r, err)
	}
	if err := (isolation.Checker{Steps: 1, Level: strict}).Check(h.All()); err == nil || !strings.Contains(err.Error(), "undecided") || !strings.Contains(err.Error(), "Checker.Steps") {
		t.Errorf("got %v", err)
	}
	if err := (isolation.Checker{Steps: 1, Level: rc}).Check(h.All()); err != nil {
		t.Error(err)
	}
}

// registers turns the lists of a history into registers, which hold the last value.
func registers(h *history.History) []history.Operation {
	ops := h.Operations()
	for i := range ops {
		ops[i].Txn = slices.Clone(ops[i].Txn)
		for j := range ops[i].Txn {
			a := &ops[i].Txn[j]
			if a.Type == history.AccessAppend {
				a.Type = history.AccessWrite
			} else if list, _ := a.Value.([]int); len(list) > 0 {
				a.Value = list[len(list)-1]
			} else {
				a.Value = nil
			}
		}
	}
	return ops
}

func each(ops []history.Operation) func(func(*history.Operation) bool) {
	return func(yield func(*history.Operation) bool) {
		for i := range ops {
			if !yield(&ops[i]) {
				return
			}
		}
	}
}

// TestRegisterStores runs the stores of TestStores with registers: what they keep
// is not refuted, the strongest levels that they do not keep are, and everything is
// decided.
func TestRegisterStores(t *testing.T) {
	for _, c := range []struct {
		name         string
		mode         mode
		keeps, lacks isolation.Level
	}{
		{"serial", serial, strict, ""},
		{"stale", stale, ser, strSI},
		{"snapshot", latestSI, strSI, ser},
		{"older snapshot", olderSI, si, sessSI},
		{"sites", siteSI, view, si},
		{"read latest", readLatest, rc, view},
		{"in place", inPlace, ru, rc},
	} {
		refuted := 0
		for seed := range uint64(15) {
			ops := registers(generate(c.mode, seed, 60+int(seed)*5))
			r, err := isolation.Checker{}.Run(each(ops))
			if err != nil {
				t.Fatal(err)
			}
			if !r.Holds(c.keeps) || r.Incomplete {
				t.Fatalf("%s, seed %d: undecided %v, %v", c.name, seed, r.Undecided, &isolation.Violation{Level: c.keeps, Result: r})
			}
			if c.lacks != "" && !r.Holds(c.lacks) {
				refuted++
			}
		}
		if c.lacks != "" && refuted < 4 {
			t.Errorf("%s: %d of 15 runs refute %s", c.name, refuted, c.lacks)
		}
	}
}

// TestPlantedAmongMany: one stale read among many transactions is found, and only
// speaks against the levels that keep real time.
func TestPlantedAmongMany(t *testing.T) {
	const n = 5000
	now := uint64(0)
	h := history.New(func() (time.Duration, uint64) { now++; return time.Duration(now), now })
	last := map[string]any{}
	for i := range n {
		key := fmt.Sprint("k", i%7)
		op := h.Invoke(fmt.Sprint("c", i%5), "txn", nil)
		switch {
		case i == n*3/4:
			op.Read(key, i-14) // the last write is i-7
		case i%3 == 0:
			op.Read(key, last[key])
		default:
			op.Write(key, i)
			last[key] = i
		}
		op.OK(nil)
	}
	r, err := isolation.Checker{}.Run(h.All())
	if err != nil {
		t.Fatal(err)
	}
	if got := names(r); !slices.Equal(got, []string{"G-single-realtime"}) || r.Incomplete {
		t.Errorf("found %v, undecided %v", got, r.Undecided)
	}
}
