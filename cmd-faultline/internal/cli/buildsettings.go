package cli

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/internal/testpattern"
	"github.com/hmdsefi/faultline/simgo/testbinary"
)

// testSettings are the parts of a recorded invocation that are used again.
type testSettings struct {
	env     []string // variables that change the build, such as GOWORK
	build   []string // flags that change the build, such as -race
	flags   []string // that change what a run does, such as -short
	args    []string // -args and what follows it
	leftOut []string // arguments that do not work here, or that could start other programs

	// These fields are for faultline test.
	isExisting bool
	pattern    string // of -run; it selects more than the test if a subtest needs its siblings
}

// origin says where the settings of a recorded go test are used again.
type origin struct {
	bundle string // directory that has come with the artifact that has recorded them
	pkg    string // directory of the package
	within bool   // the test's own arguments are left out
}

var (
	tagList = regexp.MustCompile(`^[\p{L}\p{N}_., ]+$`)
	// Other flags of the compiler and the linker can name programs and files.
	plainCompilerFlags = regexp.MustCompile(`^(all=)?((-N|-l|-d=checkptr(=\d)?)( +|$))*$`)
	plainLinkerFlags   = regexp.MustCompile(`^((-s|-w|-checklinkname=0|-X[ =]\w\S*|-X '\w[^']*'|-X "\w[^"]*")( +|$))*$`)
)

// runFlags are the flags of faultline test that change what a run does.
var runFlags = []string{"count", "focus", "leaks", "parallel", "skip", "timeout", "with"}

// settings returns the parts of a recorded invocation that work here: the files that they name must exist.
// The artifact may be someone else's, so it takes only what it knows.
func (o origin) settings(in *artifact.Invocation) testSettings {
	s := testSettings{isExisting: begins(in.Args, "faultline", "test")}
	s.env, s.leftOut = o.variables(in.Env)
	rest := in.Args[min(2, len(in.Args)):]
	if begins(in.Args, "faultline", "mutate") && len(rest) > 0 { // only that command builds a mutant
		s.leftOut = append(s.leftOut, rest[0])
		for len(rest) > 0 && rest[0] != "--" {
			rest = rest[1:]
		}
		rest = rest[min(1, len(rest)):]
	}
	for ; len(rest) > 0 && strings.HasPrefix(rest[0], "-"); rest = rest[1:] {
		flag := rest[0]
		name, value, hasValue := strings.Cut(strings.TrimLeft(flag, "-"), "=")
		switch {
		case flag == "-run" && len(rest) > 1:
			rest = rest[1:]
			s.pattern = rest[0]
		case flag == "-count=1":
		case isSwitch(value) && slices.Contains(buildSwitches, name), hasValue && o.keeps(name, value):
			s.build = append(s.build, flag)
		case isSwitch(value) && name == "short", s.isExisting && slices.Contains(runFlags, name) && hasValue:
			s.flags = append(s.flags, flag)
		case s.isExisting && name == "schema" && hasValue && o.hasSchema(value):
			s.flags = append(s.flags, flag)
		default:
			s.leftOut = append(s.leftOut, flag)
		}
	}
	if begins(rest, ".", "-args") {
		s.args = rest[1:]
	}
	if o.within || slices.ContainsFunc(s.args, reachesOutside) {
		s.leftOut, s.args = append(s.leftOut, s.args...), nil
	}
	return s
}

// buildSwitches are the flags without a value that change the build.
var buildSwitches = []string{"race", "msan", "asan", "trimpath"}

// isSwitch reports whether the value of a flag is missing or a boolean.
func isSwitch(value string) bool {
	_, err := strconv.ParseBool(cmp.Or(value, "true"))
	return err == nil
}

// reachesOutside reports whether an argument of a test binary can name a file outside of the package. So can the flags
// of package testing, such as -test.outputdir, and faultline never records those.
func reachesOutside(arg string) bool {
	isOutside := func(word string) bool { return !filepath.IsLocal(word) }
	words := strings.FieldsFunc(arg, func(r rune) bool { return strings.ContainsRune("=, ", r) })
	return strings.HasPrefix(strings.TrimLeft(arg, "-"), "test.") || slices.ContainsFunc(words, isOutside)
}

// variables returns the variables that change the build, and those that do not work here.
func (o origin) variables(recorded []string) (env, leftOut []string) {
	work := os.Getenv("GOWORK")
	for _, variable := range recorded {
		switch name, value, _ := strings.Cut(variable, "="); {
		case name == "GOWORK" && (value == "off" || o.has(value)):
			work = value
		case name == "GOWORK" && value != work:
			leftOut = append(leftOut, variable)
		case name == testbinary.ArchVariable:
			env = append(env, variable)
		}
	}
	if work != "" {
		env = append(env, "GOWORK="+work)
	}
	return env, leftOut
}

// warn names the arguments that are left out.
func (s testSettings) warn(w io.Writer) {
	if s.leftOut != nil {
		fmt.Fprintf(w, "faultline: warning: the run may differ, because it lacks these recorded arguments: %s\n",
			artifact.Visible(strings.Join(s.leftOut, " ")))
	}
}

// commandLine returns the program and the arguments that run a test.
func (s testSettings) commandLine(test string) []string {
	program, pattern := "go", testpattern.Exact(test)
	if s.isExisting { // go test would not simulate it
		program, pattern = "faultline", cmp.Or(s.pattern, pattern)
	}
	flags := slices.Concat(s.build, []string{"-count=1"}, s.flags)
	return slices.Concat([]string{program, "test"}, flags, []string{"-run", pattern, "."}, s.args)
}

// keeps reports whether a flag with a value matters to what is in the test, and works here.
func (o origin) keeps(name, value string) bool {
	switch name {
	case "gcflags":
		return plainCompilerFlags.MatchString(value)
	case "ldflags":
		return plainLinkerFlags.MatchString(value)
	case "tags":
		return tagList.MatchString(value)
	case "mod":
		return value == "mod" || value == "readonly" || value == "vendor" && o.isVendored()
	case "modfile", "overlay":
		return o.has(value)
	}
	return false
}

// has reports whether a file exists and may decide what is built. It can name any code, so it must be the user's own:
// in the package's directory or in one above it, where the go command looks for such files too.
func (o origin) has(file string) bool {
	if !filepath.IsAbs(file) {
		file = filepath.Join(o.pkg, file)
	}
	info, err := os.Stat(file)
	if err != nil || !info.Mode().IsRegular() || cameWith(o.bundle, file) {
		return false
	}
	_, err = inside(filepath.Dir(file), o.pkg)
	return err == nil
}

// hasSchema reports whether the file or directory of --schema is here. Only a private server runs its statements.
func (o origin) hasSchema(name string) bool {
	if !filepath.IsAbs(name) {
		name = filepath.Join(o.pkg, name)
	}
	_, err := os.Stat(name)
	return err == nil && !cameWith(o.bundle, name)
}

// isVendored reports whether the package, or a directory above it, has a vendor directory.
func (o origin) isVendored() bool {
	for dir := o.pkg; ; dir = filepath.Dir(dir) {
		if isDir(filepath.Join(dir, "vendor")) {
			return true
		}
		if dir == filepath.Dir(dir) {
			return false
		}
	}
}
