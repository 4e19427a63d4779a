// Package filelock lets processes take turns by locking a file.
package filelock

import (
	"errors"
	"fmt"
	"os"
)

// errBusy says that another holder has the lock.
var errBusy = errors.New("the file is locked")

// Lock creates a file if it is missing, and waits until it holds the file's lock alone. If it has to wait, it first
// calls onWait, which may be nil. The system releases the lock of a process that ends.
//
// It locks nothing on a system that has neither flock nor LockFileEx.
func Lock(name string, onWait func()) (unlock func(), err error) {
	f, err := os.OpenFile(name, os.O_CREATE|os.O_RDWR, 0o644)
	if err != nil {
		return nil, err
	}
	if err = lock(f, false); errors.Is(err, errBusy) {
		if onWait != nil {
			onWait()
		}
		err = lock(f, true)
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("cannot lock %s: %w", name, err), f.Close())
	}
	return func() { _ = f.Close() }, nil
}
