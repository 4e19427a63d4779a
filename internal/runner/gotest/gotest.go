// Package gotest describes the running test and builds go test commands for it.
package gotest

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
	"sync"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/testpattern"
	"github.com/hmdsefi/faultline/simgo/testbinary"
)

// Test says where a test lives.
type Test struct {
	Package string   // import path of the package
	Dir     string   // directory that go test runs it in
	Name    string   // full name
	Flags   []string // flags of go test that change the test, such as -race
	Args    []string // the test's own flags and arguments
	Work    string   // GOWORK, if it is set: another workspace than that of Dir, or off
	Arch    string   // FAULTLINE_ARCH, if it is set
	Mutant  []string // see [protocol.MutantFlags]

	Via *Invocation // how faultline test runs it; nil under go test
}

// Invocation is a command line of faultline test.
type Invocation struct {
	Words []string // up to the package
	Args  []string // after the package
}

// startDir is the directory in which go test started the program; tests can leave it.
var startDir, _ = os.Getwd()

// Find describes the test of that name from the build information of the test binary.
func Find(test string) Test {
	p := Test{
		Name:    test,
		Package: "unknown",
		Dir:     startDir,
		Work:    os.Getenv("GOWORK"),
		Mutant:  protocol.MutantFlags(),
		Flags:   append(moduleFlags(os.Getenv("GOFLAGS")), commandFlags()...),
	}
	p.Arch = strings.TrimSpace(os.Getenv(testbinary.ArchVariable))
	if short := flag.Lookup("test.short"); short != nil && short.Value.String() == "true" {
		p.Flags = append(p.Flags, "-short")
	}
	p.Args = ownArgs(startArgs[1:])
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return p
	}
	p.Package = strings.TrimSuffix(info.Path, ".test")
	for _, s := range info.Settings {
		switch {
		case s.Key == "-tags":
			if tags := strings.Trim(strings.TrimSuffix(","+s.Value, ","+testbinary.AssertionsTag), ","); tags != "" { // those of the user
				p.Flags = append(p.Flags, "-tags="+tags)
			}
		case s.Key == "-race" && s.Value == "true":
			p.Flags = append(p.Flags, "-race")
		}
	}
	p.Flags = append(p.Flags, testbinary.ToolFlags(info)...)
	return p
}

// startArgs is the command line of the program; tests can change os.Args.
var startArgs = slices.Clone(os.Args)

// ownArgs returns the arguments of a test binary without the flags of package testing.
func ownArgs(args []string) (own []string) {
	for len(args) > 0 && args[0] != "--" && strings.HasPrefix(args[0], "-") {
		name, _, hasValue := strings.Cut(strings.TrimLeft(args[0], "-"), "=")
		words := 1
		if !hasValue && takesValue(name) {
			words = min(2, len(args))
		}
		if !strings.HasPrefix(name, "test.") {
			own = append(own, args[:words]...)
		}
		args = args[words:]
	}
	return append(own, args...)
}

// takesValue reports whether the argument after a flag is its value.
func takesValue(name string) bool {
	f := flag.Lookup(name)
	if f == nil {
		return false
	}
	b, ok := f.Value.(interface{ IsBoolFlag() bool })
	return !ok || !b.IsBoolFlag()
}

// commandFlags are those that were typed after go test and that the build information does
// not have.
var commandFlags = sync.OnceValue(testbinary.CommandFlags)

// moduleFlags returns those of the flags in GOFLAGS that choose modules. The build information
// does not have them.
func moduleFlags(goflags string) []string {
	var flags []string
	for flag := range strings.FieldsSeq(goflags) {
		name, value, _ := strings.Cut(strings.TrimLeft(flag, "-"), "=")
		switch name {
		case "mod":
			flags = append(flags, flag)
		case "modfile":
			flags = append(flags, "-modfile="+typedPath(value))
		}
	}
	return flags
}

// typedPath makes a path absolute that is relative to where go test was typed, if the system tells
// where that was.
func typedPath(path string) string {
	dir, err := os.Readlink(fmt.Sprintf("/proc/%d/cwd", testbinary.Starter()))
	if err != nil || filepath.IsAbs(path) {
		return path
	}
	return filepath.Join(dir, path)
}

// Recorded returns how to run only this test, as an artifact records it.
func (p Test) Recorded() *artifact.Invocation {
	in := &artifact.Invocation{
		Dir:  p.Dir,
		Args: slices.Concat([]string{"go", "test"}, p.Flags, []string{"-count=1", "-run", p.Pattern(), "."}),
	}
	if len(p.Args) > 0 {
		in.Args = slices.Concat(in.Args, []string{"-args"}, p.Args)
	}
	if p.Via != nil {
		in.Args = slices.Concat(p.Via.Words, []string{"."}, p.Via.Args)
	}
	if len(p.Mutant) > 0 {
		in.Args = slices.Concat([]string{"faultline", "mutate"}, p.Mutant, []string{"--run", p.Pattern(), "."})
		if len(p.Flags) > 0 {
			in.Args = slices.Concat(in.Args, []string{"--"}, p.Flags)
		}
	}
	if p.Work != "" {
		in.Env = append(in.Env, "GOWORK="+p.Work)
	}
	if p.Arch != "" {
		in.Env = append(in.Env, testbinary.ArchVariable+"="+p.Arch)
	}
	return in
}

// Command returns a shell command that runs only this test, in any shell, with the given
// environment variables.
func (p Test) Command(settings ...string) string {
	in := p.Recorded()
	in.Env = append(in.Env, settings...)
	return in.String()
}

// Pattern returns the regular expression of go test -run that matches this
// test only, level by level.
func (p Test) Pattern() string { return testpattern.Exact(p.Name) }

// Directories returns the root of the module under test, and the directory of the package. Without a
// go.mod file both are the same.
//
//faultline:allow package-var it is only called
var Directories = sync.OnceValues(func() (module, pkg string) {
	for dir := startDir; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
			return dir, startDir
		}
	}
	return startDir, startDir
})
