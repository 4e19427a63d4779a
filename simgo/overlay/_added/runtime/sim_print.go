package runtime

import _ "unsafe" // for linkname

// Package testing prints in the simulator, see isolation.patch.

//go:linkname simEnterSimulator
//go:linkname simLeaveSimulator
