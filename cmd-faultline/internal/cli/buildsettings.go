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
	artifact string // directory of the artifact that has recorded them
	pkg      string // directory of the package
	within   bool   // only what belongs to the package counts
}

var (
	tagList = regexp.MustCompile(`^[\p{L}\p{N}_., ]+$`)
	// Other flags of the compiler and the linker can name programs and files.
	plainCompilerFlags = regexp.MustCompile(`^(all=)?((-N|-l|-d=checkptr(=\d)?)( +|$))*$`)
	plainLinkerFlags   = regexp.MustCompile(`^((-s|-w|-checklinkname=0|-X[ =]\w\S*|-X '\w[^']*'|-X "\w[^"]*")( +|$))*$`)
)

// runFlags are the flags of faultline test that change what a run does.
var runFlags = []string{"count", "focus", "leaks", "parallel", "short", "skip", "timeout", "with"}

// settings returns the parts of a recorded invocation that work here: the files that they name must exist.
// The artifact may be someone else's, so it takes only what it knows.
func (o origin) settings(in *artifact.Invocation) testSettings {
	s := testSettings{env: o.variables(in.Env), isExisting: begins(in.Args, "faultline", "test")}
	rest := in.Args[min(2, len(in.Args)):]
	for ; len(rest) > 0 && strings.HasPrefix(rest[0], "-"); rest = rest[1:] {
		flag := rest[0]
		name, value, hasValue := strings.Cut(strings.TrimLeft(flag, "-"), "=")
		switch {
		case flag == "-run" && len(rest) > 1:
			rest = rest[1:]
			s.pattern = rest[0]
		case flag == "-count=1":
		case o.keeps(name, value):
			s.build = append(s.build, flag)
		case name == "short", s.isExisting && slices.Contains(runFlags, name) && hasValue:
			s.flags = append(s.flags, flag)
		case s.isExisting && name == "schema" && o.has(value):
			s.flags = append(s.flags, flag)
		default:
			s.leftOut = append(s.leftOut, flag)
		}
	}
	if begins(rest, ".", "-args") {
		s.args = rest[1:]
	}
	if o.within { // a test's own flags can name any file
		s.leftOut, s.args = append(s.leftOut, s.args...), nil
	}
	return s
}

// variables returns the variables that change the build.
func (o origin) variables(recorded []string) (env []string) {
	work := os.Getenv("GOWORK")
	for _, variable := range recorded {
		switch name, value, _ := strings.Cut(variable, "="); {
		case name == "GOWORK" && (value == "off" || o.has(value)):
			work = value
		case name == testbinary.ArchVariable:
			env = append(env, variable)
		}
	}
	if work != "" {
		env = append(env, "GOWORK="+work)
	}
	return env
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

// keeps reports whether a flag matters to what is in the test, and works here.
func (o origin) keeps(name, value string) bool {
	switch name {
	case "race", "msan", "asan", "trimpath":
		_, err := strconv.ParseBool(cmp.Or(value, "true"))
		return err == nil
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

// has reports whether a file exists and may decide what is built. One that came with the artifact
// may not, because it can name any code.
func (o origin) has(file string) bool {
	if !filepath.IsAbs(file) {
		file = filepath.Join(o.pkg, file)
	}
	info, err := os.Stat(file)
	if err != nil || !info.Mode().IsRegular() {
		return false
	}
	if _, err := inside(o.artifact, file); err == nil {
		return false
	}
	if !o.within {
		return true
	}
	_, err = inside(filepath.Dir(file), o.pkg) // where the go command looks for such files, too
	return err == nil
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
