package simgo

import "errors"

// ErrLocked is the error of [Runtime.Try] for a callback that has met a mutex of a program.
var ErrLocked = errors.New("the check needs a mutex that a program keeps locked")

// attempt is the state of [Runtime.Try].
type attempt struct {
	isOn       bool
	hasGivenUp bool
}

// Try calls a callback of the simulator, such as a check, and returns its error.
//
// A goroutine of a program can hold a mutex from one event to the next, because it stalls, is paused or waits for its disk.
// No program runs during a callback, so the callback cannot wait for that mutex. It ends there as by a panic, the
// mutexes that it still has are unlocked, and Try returns [ErrLocked]. Try it again after a later event.
func (r *Runtime) Try(callback func() error) (err error) {
	if r != running || Current() != nil || r.attempt.isOn {
		return callback()
	}
	r.attempt.isOn = true
	door.beginTry()
	defer func() {
		hasGivenUp := r.attempt.hasGivenUp
		r.attempt = attempt{}
		door.endTry(hasGivenUp)
		if hasGivenUp {
			_ = recover()
			err = ErrLocked
		}
	}()
	return callback()
}

// giveUp ends the callback of [Runtime.Try].
func (r *Runtime) giveUp() {
	r.attempt.hasGivenUp = true
	panic(ErrLocked)
}
