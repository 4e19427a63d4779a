package simgo_test

import (
	"encoding/binary"
	"errors"
	"reflect"
	"strconv"
	"strings"
	"testing"
	"time"
	"unsafe"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo/internal/testprogram"
)

// Libraries such as xsync hash an interface by giving its data word to the runtime, as if that pointed at the value.
func TestHashOfDataWord(t *testing.T) {
	simulate(t, kernel.Config{Seed: 1}, func(w *world) {
		w.AddNode("n1", w.rt.Main(func() {
			hash := func(key any) uintptr {
				words := (*[2]unsafe.Pointer)(unsafe.Pointer(&key))
				return typehash(words[0], words[1], 1)
			}
			hashes := map[any]uintptr{}
			add := func(key any) { hashes[key] = hash(key) }
			add(reflect.TypeFor[int]())
			add(errors.New("a text that is longer than two words"))
			for i := range 1000 { // short texts share a block of the heap, which fills up later
				add(errors.New(strconv.Itoa(100 + i)))
			}
			changing := make([]byte, 64)
			looksLikeAString := binary.NativeEndian.AppendUint64(nil, uint64(uintptr(unsafe.Pointer(&changing[0]))))
			add(errors.New(string(binary.NativeEndian.AppendUint64(looksLikeAString, 1))))
			add(&changing) // keeps it in the heap
			changing[0]++
			for key, first := range hashes {
				if hash(key) != first {
					t.Errorf("%v has two hashes", key)
				}
			}
			distinct := map[uintptr]bool{}
			for i := range 100 { // as a map hashes the same keys
				var key any = errors.New(strconv.Itoa(i))
				words := (*[2]unsafe.Pointer)(unsafe.Pointer(&key))
				distinct[typehash(words[0], unsafe.Pointer(&words[1]), 1)] = true
			}
			if len(distinct) != 100 {
				t.Errorf("100 errors have %d hashes", len(distinct))
			}
		}))
	}, runFor(time.Second)).mustPass(t)
}

//go:linkname typehash runtime.typehash
func typehash(typ, p unsafe.Pointer, seed uintptr) uintptr

// TestKeys iterates over maps whose keys point into the binary. The order must not depend on the
// build, so this is also what a test binary with the race detector or another Go release says.
func TestKeys(t *testing.T) {
	var told []string
	simulate(t, kernel.Config{Seed: 1}, func(w *world) {
		w.AddNode("n1", w.rt.Main(func() { testprogram.Keys(func(s string) { told = append(told, s) }) }))
	}, runFor(time.Second)).mustPass(t)
	const want = "torn late short deeper stale double early long deep lost count 0 1 4 8 11 2 3 5 6 7 9 10 deep late long stale deeper short lost double early torn"
	if got := strings.Join(told, " "); got != want {
		t.Errorf("the order is\n%s\nwant\n%s", got, want)
	}
}
