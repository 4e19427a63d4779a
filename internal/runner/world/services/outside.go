package services

// outside takes functions from the simulator to a goroutine outside the simulation.
type outside struct {
	calls chan func()
	done  chan any // what the function has panicked with
}

// startOutside starts that goroutine, which runs until stop is called. It must be called outside too.
func startOutside() (o outside, stop func()) {
	o = outside{make(chan func(), 1), make(chan any, 1)}
	go func() {
		for f := range o.calls {
			go func() { // f may end its goroutine
				defer func() { o.done <- recover() }()
				f()
			}()
		}
	}()
	return o, func() { close(o.calls) }
}

// call calls f and waits for its end.
func (o outside) call(f func()) {
	o.calls <- f
	if v := <-o.done; v != nil {
		panic(v)
	}
}
