package testing

import _ "unsafe" // for linkname

//go:linkname simEnterSimulator runtime.simEnterSimulator
func simEnterSimulator()

//go:linkname simLeaveSimulator runtime.simLeaveSimulator
func simLeaveSimulator()
