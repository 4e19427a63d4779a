//go:build linux && (amd64 || arm64)

package gofs

import "github.com/hmdsefi/faultline/simgo/internal/linux"

// Calls returns the numbers of all system calls that have a handler, by name.
func Calls() map[string]uintptr {
	out := map[string]uintptr{}
	for n, row := range linux.Table() {
		if row.Run != nil {
			out[row.Name] = uintptr(n)
		}
	}
	return out
}
