//go:build linux && (amd64 || arm64)

package testprogram

import (
	"runtime"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
	"github.com/hmdsefi/faultline/simgo/testbinary"
)

// reached has the only pointers to these numbers.
var reached = func() (list []*[6]int) {
	for i := range 1000 {
		list = append(list, &[6]int{i, i, i, i, i, i})
	}
	return list
}()

// TestVariablesOfTheTest demands that the garbage collector finds what variables of the test
// point at while a program is initialized, which has variables of its own in their place.
func TestVariablesOfTheTest(t *testing.T) {
	testbinary.Continue(t, simgo.Available())
	cfg := kernel.Config{Seed: 1}
	rt, err := simgo.New(&cfg)
	if err != nil {
		t.Fatal(err)
	}
	sim := kernel.New(cfg)
	sim.AddNode("n1", rt.Main(func() {}))
	rt.Run(func() { sim.RunFor(time.Second) })
	if f := sim.Failure(); f != nil {
		t.Fatal(f)
	}
	var others []*[6]int // where free memory is
	for range 100_000 {
		others = append(others, &[6]int{-1, -1, -1, -1, -1, -1})
	}
	runtime.KeepAlive(others)
	for i, got := range reached {
		if want := [6]int{i, i, i, i, i, i}; *got != want {
			t.Fatalf("%d has become %d", want, *got)
		}
	}
}
