package sweep

import (
	"errors"
	"fmt"
	"os"
	"syscall"
)

var errFullDisk = errors.New("the disk is full")

// isFullDisk reports whether a test process or this one had no room on the disk.
func isFullDisk(err error) bool { return errors.Is(err, errFullDisk) || errors.Is(err, syscall.ENOSPC) }

// fullDiskError reports that the temporary directory is full. cause is the message of the call that failed.
func fullDiskError(cause string) error {
	return fmt.Errorf("%w: %s; free some space, or set TMPDIR to a directory on another disk", errFullDisk, cause)
}

// tempDir makes a temporary directory, which the caller removes.
func tempDir() (string, error) {
	dir, err := os.MkdirTemp("", "faultline-sweep-")
	if isFullDisk(err) {
		return "", fullDiskError(err.Error())
	}
	return dir, err
}
