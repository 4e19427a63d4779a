package testbinary

import (
	"flag"
	"fmt"
	"os"
	"runtime"
	"testing"
	"time"
)

// childArgs returns the arguments of a child process that runs the tests of a pattern, which
// are t and some of its subtests: those of this process, followed by flags that replace some
// of them. The last ones are for profiles.
func childArgs(t *testing.T, pattern string, profiles []string) ([]string, error) {
	coverDir, err := coverageDir()
	if err != nil {
		return nil, err
	}
	flags := []string{
		"run=" + pattern,
		"count=1",
		fmt.Sprintf("cpu=%d", runtime.GOMAXPROCS(0)),
		"shuffle=off",
		"list=", "bench=", "fuzz=", "fuzzworker=false",
		"coverprofile=", "gocoverdir=" + coverDir, // the parent reports the child's coverage
		"testlogfile=", // see followInputs
		"timeout=" + childTimeout(t).String(),
	}
	if testing.Verbose() {
		flags = append(flags, "v=test2json") // which marks the results of subtests
	}
	flags = append(flags, profiles...)

	first := len(os.Args) - flag.NArg()
	own, rest := os.Args[1:first], os.Args[first:]
	if n := len(own); n > 0 && own[n-1] == "--" {
		own, rest = own[:n-1], os.Args[first-1:]
	}
	args := append([]string{}, own...)
	for _, f := range flags {
		args = append(args, "-test."+f)
	}
	return append(args, rest...), nil
}

// profileFlags returns the flags for the profiles that the user asks for, each in a file
// beside that of this process.
func profileFlags(t *testing.T) []string {
	var flags []string
	for _, name := range profileNames {
		if file := flagValue(name); file != "" {
			flags = append(flags, name+"="+profileName(file, t.Name()))
			where := fmt.Sprintf("faultline: the -%s of the simulation is in %s", name, profileName(file, t.Name()))
			if t.Log(where); !testing.Verbose() { // the file that the user has named shows only this process
				_, _ = fmt.Fprintln(Terminal(), where)
			}
		}
	}
	return flags
}

// profileNames are the flags of go test that name a file for a profile.
var profileNames = []string{"cpuprofile", "memprofile", "blockprofile", "mutexprofile", "trace"}

// flagValue returns the value of a flag of go test.
func flagValue(name string) string {
	f := flag.Lookup("test." + name)
	if f == nil {
		return ""
	}
	return f.Value.String()
}

// childTimeout returns how long the child may take, 0 for no limit. It ends before this
// process does, so that its stack traces are the ones that are printed.
func childTimeout(t *testing.T) time.Duration {
	deadline, ok := t.Deadline()
	if !ok {
		return 0
	}
	left := time.Until(deadline)
	return max(left-min(left/5, 2*time.Second), time.Millisecond)
}
