//go:build !linux

package simgo

// writeAll is never called: programs run on Linux only.
func writeAll(int, []byte) {}
