package unit

import (
	"flag"
	"strings"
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

// Flag is a flag of the tests themselves, as the test binary was given it.
type Flag struct{ Name, Value string }

// OwnFlags returns the flags that this process was given, except for those of package testing, which runs share.
func OwnFlags() (flags []Flag) {
	flag.Visit(func(f *flag.Flag) {
		if !strings.HasPrefix(f.Name, "test.") {
			flags = append(flags, Flag{f.Name, f.Value.String()})
		}
	})
	return flags
}

// testMain is the main function of a [Test] without a Body. Each run is a new process of this binary that runs only
// that test: it initializes all packages and calls TestMain.
func (u *Test) testMain() {
	for _, f := range u.Flags {
		_ = flag.Set(f.Name, f.Value) // the real process has accepted it
	}
	runMain = func(tests []testing.InternalTest) int { return u.run(tests[u.Index].F) }
	binaryMain()
}
