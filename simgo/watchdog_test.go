package simgo

import (
	"reflect"
	"runtime"
	"sync"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/kernel"
)

// TestLateInterrupt lets the watchdog fire when its step has just ended. That must not stop the
// goroutines of a later step.
func TestLateInterrupt(t *testing.T) {
	cfg := kernel.Config{}
	rt, err := New(&cfg)
	if err != nil {
		t.Fatal(err)
	}
	sim, ran := kernel.New(cfg), false
	sim.AddNode("n1", rt.Fork(func() { // no package starts a goroutine that would be stopped first
		step := door.step()
		time.Sleep(time.Second)
		door.interrupt(step)
		runtime.Gosched()
		ran = true
	}))
	rt.Run(func() { sim.RunFor(2 * time.Second) })
	if f := sim.Failure(); !ran || f != nil {
		t.Errorf("the program has finished: %v; failure: %v", ran, f)
	}
}

// TestInterruptAfterWakeup stops a goroutine that has been woken to take a mutex of the test. The
// mutex must be as good as new for the next run.
func TestInterruptAfterWakeup(t *testing.T) {
	cfg := kernel.Config{}
	rt, err := New(&cfg)
	if err != nil {
		t.Fatal(err)
	}
	var mu sync.Mutex
	sim := kernel.New(cfg)
	sim.AddNode("n1", rt.Fork(func() {
		mu.Lock()
		go mu.Lock()
		time.Sleep(time.Second)
		mu.Unlock()
		door.interrupt(door.step())
		select {}
	}))
	rt.Run(func() { sim.RunFor(2 * time.Second) })
	if f := sim.Failure(); f == nil || f.Kind != KindLoop {
		t.Errorf("got %v, want an endless loop", f)
	}
	if !reflect.ValueOf(&mu).Elem().IsZero() {
		t.Errorf("the mutex is left as %v", &mu)
	}
}
