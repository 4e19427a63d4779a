package shared

import (
	"math"
	"reflect"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

type node struct {
	next, other *node
	values      map[[2]int]any
	none, empty []byte
	at          time.Time
	ratio       float64
	count       uint64
	hook        func() `shared:"-"`
}

func TestSecondStoreGetsAnEqualValue(t *testing.T) {
	dir, first, second := t.TempDir(), New("", false), New("", false)
	want := &node{none: nil, empty: []byte{}, at: time.Unix(5, 6).UTC(), ratio: -0.5, count: math.MaxUint64, hook: func() {}}
	want.values = map[[2]int]any{{1, -2}: "a\xff", {0, 1}: false, {}: nil}
	want.next = &node{next: want}
	want.other = want.next
	Once(first, "key", func() (*node, bool) { return want, true })
	first.Share(dir)
	second.Share(dir)
	got := Once(second, "key", func() (*node, bool) { return new(node), true })
	if want.hook = nil; !reflect.DeepEqual(got, want) || got.next != got.other || got.next.next != got {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestInvalidValueIsComputedAgain(t *testing.T) {
	s := New()
	s.Share(t.TempDir())
	Once(s, "key", func() (*int, bool) { return new(1), false })
	if got := Once(s, "key", func() (*int, bool) { return new(2), true }); *got != 2 {
		t.Errorf("got %d, want 2", *got)
	}
}

func TestStoresWaitForEachOther(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("only Linux has the lock")
	}
	var calls atomic.Int32
	var all sync.WaitGroup
	dir := t.TempDir()
	for range 4 {
		all.Go(func() {
			s := New()
			s.Share(dir)
			Once(s, "key", func() (*int32, bool) {
				time.Sleep(10 * time.Millisecond)
				return new(calls.Add(1)), true
			})
		})
	}
	if all.Wait(); calls.Load() != 1 {
		t.Errorf("the value was computed %d times", calls.Load())
	}
}
