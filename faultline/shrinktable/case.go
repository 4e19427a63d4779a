package shrinktable

import (
	"fmt"
	"testing"
	"testing/cryptotest"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/kernel"
)

// Budget is the Options.ShrinkBudget of each failure.
const Budget = 60 * time.Second

// Case is a system with a bug.
type Case struct {
	Name    string            // of the bug
	Options faultline.Options // of its runs; ShrinkBudget does not count
	// Setup builds the system with the bug, and with random faults or with none.
	Setup func(w *faultline.World, random bool)
	// Check is the check that the bug breaks. Empty: the first that fails.
	Check string
	// Scripted are the fewest faults that a model has found to bring the bug out;
	// none if it takes none. A row is written if they break its check in one of the
	// first hundred seeds.
	Scripted []fault.Fault
	// Restarts adds a check with World.Restarts. It counts only for how many seeds it
	// takes to find the bug. It may be nil.
	Restarts func(w *faultline.World)
}

// seeds is how many seeds are run to see whether the scripted faults bring out a bug.
const seeds = 100

// seed returns seed number n. crypto/rand draws from it in what comes next.
func (c Case) seed(t *testing.T, stream string, n uint64) uint64 {
	seed := kernel.NewStream(1, stream).At(n)
	if !c.Options.NoCryptoSeed {
		cryptotest.SetGlobalRandom(t, seed)
	}
	return seed
}

func (c Case) found(f *kernel.Failure) bool {
	return f != nil && f.Kind != faultline.KindTimeout && (c.Check == "" || c.Check == f.Check)
}

func (c Case) random(w *faultline.World) { c.Setup(w, true) }

// fails records a seed that fails, after so many others that do.
func (c Case) fails(t *testing.T, after int) faultline.Outcome {
	t.Helper()
	const most = 2000 // some bugs are found in one seed of a hundred
	for n := range uint64(most) {
		out, err := faultline.Record(c.Options, c.seed(t, "table", n), c.random)
		if err != nil {
			t.Fatal(err)
		}
		if c.found(out.Failure) {
			if after == 0 {
				return out
			}
			after--
		}
	}
	t.Fatalf("%s is not found in %d seeds", c.Name, most)
	return faultline.Outcome{}
}

// measure shrinks a failing seed, after so many others that fail, and returns the
// row, and the small schedule in words.
func (c Case) measure(t *testing.T, after int) (row, string) {
	t.Helper()
	whole := c.fails(t, after)
	opt := c.Options
	opt.ShrinkBudget = Budget
	small, err := faultline.Shrink(t, opt, whole.Schedule, c.random)
	if err != nil || small.Schedule == nil {
		t.Fatalf("%s: %v %s", c.Name, err, small.Note)
	}
	if !c.Options.NoCryptoSeed {
		cryptotest.SetGlobalRandom(t, small.Schedule.Seed)
	}
	again, err := faultline.Replay(opt, small.Schedule, c.random)
	if err != nil || again.Failure == nil || faultline.Signature(again.Failure) != faultline.Signature(whole.Failure) {
		t.Errorf("%s: the small schedule fails with %v (%v), the whole one with %v", c.Name, again.Failure, err, whole.Failure)
	}
	before, all := entries(whole.Schedule)
	rest, left := entries(small.Schedule)
	return row{
		"bug": c.Name, "check": whole.Failure.Check, "before": before, "after": rest, "scripted": fmt.Sprint(len(c.Scripted)),
		"removed": fmt.Sprintf("%.1f %%", 100-100*left/max(all, 1)), "runs": fmt.Sprint(small.Runs), "seconds": fmt.Sprintf("%.1f", small.Took.Seconds()),
	}, small.Text
}

// entries counts the faults, choices and operations of a schedule.
func entries(s *fault.Schedule) (each string, total float64) {
	faults, choices, operations := s.Count()
	return fmt.Sprintf("%d, %d, %d", faults, choices, operations), float64(faults + choices + operations)
}

// ProveScript demands that the scripted faults break the check of the case in one of the
// first hundred seeds, as [Table.Measure] does of each row. It needs Check.
func (c Case) ProveScript(t *testing.T) {
	t.Helper()
	if err := c.proveScript(t, c.Check); err != nil {
		t.Error(err)
	}
}

// proveScript returns an error unless the scripted faults break that check in one of
// the first seeds.
func (c Case) proveScript(t *testing.T, check string) error {
	t.Helper()
	others := map[string]int{}
	for n := range uint64(seeds) {
		out, err := faultline.Once(c.Options, c.seed(t, "by hand", n), func(w *faultline.World) {
			c.Setup(w, false)
			w.Script(c.Scripted...)
		})
		switch {
		case err != nil:
			return err
		case out.Failure == nil:
		case out.Failure.Check == check:
			t.Logf("%d scripted faults, seed number %d: %v", len(c.Scripted), n+1, out.Failure)
			return nil
		default:
			others[out.Failure.Check]++
		}
	}
	return fmt.Errorf("%s: %d scripted faults do not break %q in %d seeds; they break %v", c.Name, len(c.Scripted), check, seeds, others)
}
