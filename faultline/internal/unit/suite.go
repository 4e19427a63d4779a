package unit

import (
	"flag"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	_ "unsafe" // for go:linkname

	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/simgo"
	"github.com/hmdsefi/faultline/simgo/testbinary"
)

// eachTest, if set, runs in place of each test of the binary.
//
//go:linkname eachTest testing.simEachTest
var eachTest func(t *testing.T, all []testing.InternalTest) //faultline:allow package-var it is set once, before any run

// runMain runs in place of M.Run in a simulated process.
//
//go:linkname runMain testing.simRunMain
var runMain func(tests []testing.InternalTest) int //faultline:allow package-var it is set once, before any run

// binaryMain is the main function that the go command has generated for the test binary.
//
//go:linkname binaryMain main.main
func binaryMain()

// flags are those that the test binary was given.
var flags [][2]string //faultline:allow package-var it is set once, before any run

// Suite makes the test binary call each in place of every test. Call it before main. Every run of a
// [Test] without a Body is then a new process of this binary that runs only this test: it
// initializes all packages and calls TestMain. Several tests run side by side, each in a real process of its own.
func Suite(each func(t *testing.T)) {
	simgo.IsolateTests()
	eachTest = func(t *testing.T, all []testing.InternalTest) {
		countTests(all)
		if protocol.Tests() > 1 && env.WorkerOf == "" {
			testbinary.InParallel(t)
		}
		flags = nil
		flag.Visit(func(f *flag.Flag) { flags = append(flags, [2]string{f.Name, f.Value.String()}) })
		each(t)
	}
}

// countTests tells this process and its children how many tests -run and -skip select.
func countTests(all []testing.InternalTest) {
	if protocol.Tests() > 0 {
		return
	}
	run, skip := flag.Lookup("test.run").Value.String(), flag.Lookup("test.skip").Value.String()
	n := 0
	for _, test := range all {
		selected, _ := regexp.MatchString(run, test.Name) // package testing has checked the patterns
		skipped, _ := regexp.MatchString(skip, test.Name)
		if selected && (skip == "" || !skipped) {
			n++
		}
	}
	_ = os.Setenv(protocol.TestsVariable, strconv.Itoa(max(n, 1))) // the name is valid
}

// testMain is the main function of such a process.
func (u *Test) testMain() {
	for _, f := range flags {
		if !strings.HasPrefix(f[0], "test.") { // those are shared
			_ = flag.Set(f[0], f[1]) // the real process has accepted it
		}
	}
	runMain = func(tests []testing.InternalTest) int {
		i := slices.IndexFunc(tests, func(t testing.InternalTest) bool { return t.Name == u.Name })
		return u.run(tests[i].F)
	}
	binaryMain()
}
