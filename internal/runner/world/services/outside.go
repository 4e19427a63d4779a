package services

import (
	"io"
	"os"
)

// outside takes functions from the simulator to a goroutine outside the simulation.
type outside struct {
	calls chan outsideCall
	done  chan any // what the function has panicked with
}

type outsideCall struct {
	f     func()
	ended func() // is called once done has its value
}

// startOutside starts that goroutine, which runs until stop is called. It must be called outside too.
func startOutside() (o outside, stop func()) {
	o = outside{make(chan outsideCall, 1), make(chan any, 1)}
	go func() {
		for c := range o.calls {
			go func() { // f may end its goroutine
				defer c.ended()
				defer func() { o.done <- recover() }()
				c.f()
			}()
		}
	}()
	return o, func() { close(o.calls) }
}

// call calls f and waits for its end.
func (o outside) call(f func()) {
	if hasRaceDetector {
		o.callAndBlock(f)
	} else {
		o.calls <- outsideCall{f, func() {}}
	}
	if v := <-o.done; v != nil {
		panic(v)
	}
}

// callAndBlock waits for f in a system call. With the race detector, the simulated runtime would take a simulator
// that waits for a channel for a deadlock.
func (o outside) callAndBlock(f func()) {
	r, w, err := os.Pipe()
	if err != nil {
		panic(err)
	}
	defer func() { _ = r.Close() }()
	_, _ = r.Fd(), w.Fd() // makes them block
	o.calls <- outsideCall{f, func() { _ = w.Close() }}
	_, _ = io.ReadAll(r)
}
