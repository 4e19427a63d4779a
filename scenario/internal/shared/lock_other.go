//go:build !linux

package shared

// lock does nothing, because scenarios run only on Linux.
func lock(string) (unlock func()) { return func() {} }
