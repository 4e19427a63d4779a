package overlay

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

// tested are the Go releases that the patches were tested with last, one for each supported minor
// release. The newest stable release comes first. The lane next_go of .ci/run reads this line.
var tested = []string{"go1.27.5", "go1.28rc1"}

// testedLike returns the tested release with the same minor version, if there is one.
func testedLike(version string) (release string, ok bool) {
	for _, release := range tested {
		if minorOf(release) == minorOf(version) {
			return release, true
		}
	}
	return "", false
}

// UnfitError says that the patches do not fit a Go release.
type UnfitError struct {
	Version string // of the release
	Err     error  // why, and what to do
}

// Error returns the reason.
func (e *UnfitError) Error() string { return e.Err.Error() }

// Unwrap returns the reason.
func (e *UnfitError) Unwrap() error { return e.Err }

// Fitting returns the release that the patches were tested with and that is closest to the
// unfit one: of the same minor version, or else the newest stable release.
func (e *UnfitError) Fitting() string {
	if release, ok := testedLike(e.Version); ok {
		return release
	}
	return tested[0]
}

// minorOf returns the part of a version that releases with the same features share, such as
// go1.27.
func minorOf(version string) string {
	major, rest, _ := strings.Cut(version, ".")
	end := strings.IndexFunc(rest, func(r rune) bool { return r < '0' || r > '9' })
	if end < 0 {
		end = len(rest)
	}
	return major + "." + rest[:end]
}

// releaseOf returns the version of an installed toolchain, such as go1.27.5.
func releaseOf(goroot string) (string, error) {
	text, err := os.ReadFile(filepath.Join(goroot, "VERSION"))
	if errors.Is(err, fs.ErrNotExist) {
		return "", fmt.Errorf("overlay: no Go toolchain at GOROOT %q: it has no file VERSION; pass what go env GOROOT prints", goroot)
	}
	if err != nil {
		return "", fmt.Errorf("overlay: cannot tell the Go version: %w", err)
	}
	version, _, _ := strings.Cut(strings.TrimSpace(string(text)), "\n")
	return version, nil
}
