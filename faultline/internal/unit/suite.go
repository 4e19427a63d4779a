package unit

import (
	"flag"
	"fmt"
	"io"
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
func (u *Test) testMain() {
	os.Args = append(os.Args, u.Args...)
	runMain = func(tests []testing.InternalTest) int {
		if err := parseFlags(); err != nil {
			fmt.Fprintln(os.Stderr, err)
			return 2
		}
		return u.run(tests[u.Index].F)
	}
	binaryMain()
}

// parseFlags parses the flags of the tests unless TestMain has, as M.Run does. It prints no usage.
func parseFlags() error {
	if len(os.Args) == 1 || flag.NFlag()+flag.NArg() > 0 { // flag.Parsed is true in every simulated process
		return nil
	}
	flag.CommandLine.Init(os.Args[0], flag.ContinueOnError)
	flag.CommandLine.SetOutput(io.Discard)
	return flag.CommandLine.Parse(os.Args[1:])
}
