package gate

import (
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
)

func TestSubTable(t *testing.T) {
	for i := range 6 {
		t.Run(fmt.Sprint("case ", i), func(t *testing.T) { countTwice(t, exact) })
	}
	t.Run("plain", func(t *testing.T) {
		t.Run("nested", func(t *testing.T) { t.Attr("owner", "storage") })
	})
}

func TestSubTwoBugs(t *testing.T) {
	t.Run("panics", func(*testing.T) { panic("oops") })
	t.Run("group", func(t *testing.T) {
		t.Run("racy", func(t *testing.T) { countTwice(t, lossy) })
		t.Run("fine", func(t *testing.T) { countTwice(t, exact) })
	})
}

func TestSubNeedsSibling(t *testing.T) {
	var increments []func(*atomic.Int64)
	t.Run("prepares", func(*testing.T) { increments = append(increments, exact, lossy) })
	t.Run("fails alone", func(t *testing.T) { countTwice(t, increments[0]) })
	t.Run("passes alone", func(t *testing.T) {
		for _, f := range increments {
			countTwice(t, f)
		}
	})
}

func TestSubParallel(t *testing.T) {
	var n atomic.Int64
	t.Cleanup(func() {
		if n.Load() == 1 && ran.Load() == 2 {
			t.Error("the subtests have lost an update")
		}
	})
	for _, name := range []string{"a", "b"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var wg sync.WaitGroup
			wg.Go(func() { ran.Add(1) })
			wg.Wait()
			lossy(&n)
		})
	}
}

var ran atomic.Int64

func TestSubOwnCode(t *testing.T) {
	t.Run("fine", func(t *testing.T) { countTwice(t, exact) })
	countTwice(t, lossy)
}

// TestSubSteps stops at the first step that fails.
func TestSubSteps(t *testing.T) {
	if !t.Run("first", func(t *testing.T) { countTwice(t, lossy) }) {
		t.FailNow()
	}
	t.Run("second", func(t *testing.T) { countTwice(t, exact) })
}
