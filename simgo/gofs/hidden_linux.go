//go:build amd64 || arm64

package gofs

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// noteHidden is told of a path at which a program does not see what the real machine may have. See [FS.Hidden].
func (s *FS) noteHidden(path string) {
	if s.shown == "" || len(s.hidden) == maxMissing || slices.Contains(s.hidden, path) {
		return
	}
	// Temporary files have other names in each run. The module and its neighbors may be below /tmp too.
	if parent := filepath.Dir(s.shown); !within(path, "/tmp") || parent != "/tmp" && within(path, parent) {
		noteInput("stat", path)
	}
	if _, err := os.Lstat(path); err == nil {
		s.hidden = append(s.hidden, strings.Clone(path)) // the path may be in the memory of the program
	}
}

// describesLoad reports whether a generated file has made-up figures about the process or the machine. The settings
// below /proc/sys are those of a usual machine, and package net reads them.
func describesLoad(path string) bool { return within(path, "/proc") && !within(path, "/proc/sys") }
