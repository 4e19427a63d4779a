package unit

import (
	"fmt"
	"os"
	"testing"
	_ "unsafe" // for go:linkname
)

// runMain runs in place of M.Run in a simulated process.
//
//go:linkname runMain testing.simRunMain
var runMain func(tests []testing.InternalTest) int //faultline:allow package-var it is set once, before any run

// binaryMain is the main function that the go command has generated for the test binary.
//
//go:linkname binaryMain main.main
func binaryMain()

// testMain is the main function of a [Test] without a Body. Each run is a new process of this binary that runs only
// that test: it initializes all packages and calls TestMain.
func (u *Test) testMain(flags []testingFlag) {
	defineFlags(flags)
	os.Args = append(os.Args, u.Args...)
	runMain = func(tests []testing.InternalTest) int {
		if err := parseFlags(); err != nil {
			fmt.Fprintln(os.Stderr, err)
			return 2
		}
		refuseChangedFlags(flags)
		return u.run(tests[u.Index].F)
	}
	binaryMain()
}
