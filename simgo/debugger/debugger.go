// Package debugger tells whether a debugger controls this process. Watchdogs do not count time
// then, and tests do not move their work to other processes, where no breakpoint would be hit.
package debugger

// Attached reports whether a debugger, such as Delve, has started this process or has attached
// to it. It asks the system each time.
func Attached() bool { return attached() }
