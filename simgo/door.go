package simgo

import _ "unsafe" // for go:linkname

// door leads to the simulated runtime. It is nil in a binary that was built without the
// overlay of package simgo/overlay.
//
//go:linkname door runtime.simgoDoor
var door *table //faultline:allow package-var there is one runtime in a process

// setEnvironment sets the environment variables of the calling process.
//
//go:linkname setEnvironment syscall.simSetEnvironment
var setEnvironment func(list []string)

// silentTest says that nothing is kept of what programs log with a testing.T.
//
//go:linkname silentTest testing.simSilent
var silentTest bool //faultline:allow package-var there is one run with programs at a time
