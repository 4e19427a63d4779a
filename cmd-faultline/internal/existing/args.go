package existing

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/internal/local"
	"github.com/hmdsefi/faultline/simgo/testbinary"
)

// Request is a command line of faultline test.
type Request struct {
	Packages []string
	Flags    []string // for go test, each with its value after an equals sign
	Args     []string // -args, followed by the arguments of the test binary
	Settings []string // FAULTLINE_ variables that flags stand for, as NAME=value

	Run, Skip     string        // patterns of go test
	Count         int           // 0 if it is not given
	Parallel      int           // 0 if it is not given
	Timeout       time.Duration // 0 if it is not given, and negative for none
	Mod           string        // the value of -mod; empty if it is not given
	Verbose, JSON bool

	Focus         string
	WarnOnLeaks   bool
	WarnOnTiming  bool
	Accept        bool
	Findings      []int // --accept takes only these findings of a test's last report
	SimulatedOnly bool
	With          []local.Server
	Schema        string // of PostgreSQL, as an absolute path; may be empty
	Since         string // a git revision; may be empty

	dir           string // in which the go command runs; empty for the current directory
	namesPackages bool   // otherwise go test reuses no result
	asksForReal   bool   // --simulated-only=false is given
}

// The flags of go test. Those with a value are followed by an equals sign.
var (
	// buildFlags change which code is built.
	buildFlags = strings.Fields("race msan asan trimpath tags= overlay= ldflags= gcflags= asmflags= pgo= buildmode= compiler= gccgoflags= installsuffix= pkgdir=")
	// otherFlags are the remaining flags that the go command knows.
	otherFlags = strings.Fields(`a x work modcacherw linkshared buildvcs p= o= vet= exec= mod=
		v json short failfast fullpath artifacts benchmem run= skip= count= timeout= parallel= shuffle= list= benchtime= fuzztime= fuzzminimizetime=
		cover covermode= coverpkg= coverprofile= outputdir=
		cpuprofile= memprofile= memprofilerate= blockprofile= blockprofilerate= mutexprofile= mutexprofilefraction= trace=`)
	// ownFlags are those of faultline test.
	ownFlags = strings.Fields("budget= preemptions= seeds= leaks= timing= max-delay= focus= since= with= schema= finding= accept simulated-only")
	// twoDashFlags are own flags with common names. With one dash after the packages, they are flags of the tests.
	twoDashFlags = strings.Fields("since with schema timing finding")
	// refusedFlags say what to do in place of a flag.
	refusedFlags = map[string]string{
		"bench":    "benchmarks measure real time; run them with go test",
		"fuzz":     "it runs only the seed inputs of fuzz tests; generate more with go test",
		"cpu":      "a simulated test always has 4 processors, and the search varies its schedules; run it with go test -cpu",
		"c":        "it only runs tests",
		"n":        "it only runs tests",
		"C":        "change to that directory first",
		"toolexec": "it needs this flag itself",
		"modfile":  "it builds in a temporary workspace, from the go.mod file of each module",
	}
)

// lookUp reports whether a list has a flag, and whether that flag takes a value.
func lookUp(list []string, name string) (known, takesValue bool) {
	takesValue = slices.Contains(list, name+"=")
	return takesValue || slices.Contains(list, name), takesValue
}

// splitFlag returns the parts of an argument such as --test.run=A.
func splitFlag(arg string) (name, value string, hasValue bool) {
	name, value, hasValue = strings.Cut(strings.TrimLeft(arg, "-"), "=")
	return strings.TrimPrefix(name, "test."), value, hasValue
}

// WithGoFlags puts those flags of GOFLAGS before the arguments that faultline test must know of. The go
// command applies the others by itself.
func WithGoFlags(ctx context.Context, args []string) ([]string, error) {
	flags, err := testbinary.GoFlags(ctx, "")
	needed := slices.Concat(buildFlags, strings.Fields(`run skip timeout short failfast json v count cpu parallel mod
		a exec shuffle list coverpkg coverprofile outputdir cpuprofile memprofile blockprofile mutexprofile trace`))
	return append(slices.DeleteFunc(flags, func(flag string) bool {
		name, _, _ := splitFlag(flag)
		known, _ := lookUp(needed, name)
		return !known
	}), args...), err
}

// Parse reads the arguments of faultline test. As with go test, a flag that the go command does not know
// ends the list of packages, and goes to the test binary.
func Parse(args []string) (*Request, error) {
	r := &Request{}
	var forBinary []string
	for i := 0; i < len(args); i++ {
		arg := args[i]
		name, value, hasValue := splitFlag(arg)
		known, takesValue := lookUp(slices.Concat(buildFlags, otherFlags, ownFlags), name)
		if slices.Contains(twoDashFlags, name) && !strings.HasPrefix(arg, "--") && len(r.Packages) > 0 {
			known = false
		}
		var err error
		switch {
		case arg == "--" || !strings.HasPrefix(arg, "-") && len(forBinary) > 0:
			forBinary, i = append(forBinary, args[i:]...), len(args)
		case !strings.HasPrefix(arg, "-"):
			err = r.addPackage(arg)
		case name == "args":
			forBinary, i = append(forBinary, args[i+1:]...), len(args)
		case !known:
			err = r.checkUnknown(name, args[i:])
			if forBinary = append(forBinary, arg); !hasValue && nextIsNoFlag(args[i:]) {
				i++
				forBinary = append(forBinary, args[i])
			}
		case takesValue && !hasValue && i+1 == len(args):
			err = fmt.Errorf("-%s needs a value", name)
		case takesValue && !hasValue:
			i++
			err = r.set(name, args[i], true)
		default:
			err = r.set(name, value, hasValue)
		}
		if err != nil {
			return nil, err
		}
	}
	if len(forBinary) > 0 {
		r.Args = append([]string{"-args"}, forBinary...)
	}
	if r.namesPackages = len(r.Packages) > 0; !r.namesPackages {
		r.Packages = []string{"."}
	}
	if len(r.With) > 0 && !r.asksForReal { // a test could reach a real database at any address
		r.SimulatedOnly = true
	}
	if r.Accept && r.Since != "" {
		return nil, errors.New("--accept records all failures, and --since passes over the old failures; use only one of these flags")
	}
	if len(r.Findings) > 0 && (!r.Accept || r.Run == "") {
		return nil, errors.New("--finding chooses what --accept takes from the report of one test; add it to the command that the test has printed")
	}
	return r, checkBinaryArgs(forBinary)
}

func nextIsNoFlag(args []string) bool { return len(args) > 1 && !strings.HasPrefix(args[1], "-") }

func (r *Request) addPackage(arg string) error {
	if strings.HasSuffix(arg, ".go") && isFile(arg) {
		return fmt.Errorf("%s is a file, and faultline test takes only packages; name its directory, and select tests with -run", arg)
	}
	r.Packages = append(r.Packages, arg)
	return nil
}

// checkUnknown refuses a flag that is no flag of go test, unless it can be a flag of the tests. args begins with it.
func (r *Request) checkUnknown(name string, args []string) error {
	if why := refusedFlags[name]; why != "" {
		return fmt.Errorf("faultline test does not take -%s: %s", name, why)
	}
	for _, own := range ownFlags {
		own = strings.TrimSuffix(own, "=")
		if slices.Contains(twoDashFlags, own) && !strings.HasPrefix(args[0], "--") {
			continue
		}
		if name+"s" == own || name == own+"s" || name != own && name == strings.ReplaceAll(own, "-", "") {
			return fmt.Errorf("faultline test has no flag %s; use --%s", args[0], own)
		}
	}
	if len(r.Packages) == 0 && slices.ContainsFunc(args, isPackagePath) {
		return fmt.Errorf("%s is no flag of go test, so it ends the list of packages; name the packages before it", args[0])
	}
	return nil
}

func isPackagePath(arg string) bool {
	return arg == "." || strings.HasPrefix(arg, "./") || strings.HasPrefix(arg, "../") || strings.HasSuffix(arg, "/...")
}

// checkBinaryArgs refuses flags of package testing after -args. They would reach the process that only coordinates.
func checkBinaryArgs(args []string) error {
	first := true // the binary takes harmless ones before the flags of the tests
	for _, arg := range args {
		name, _, _ := splitFlag(arg)
		isOfTesting := strings.HasPrefix(arg, "-test.") || strings.HasPrefix(arg, "--test.")
		first = first && strings.HasPrefix(arg, "-test.")
		if isOfTesting && (!first || slices.Contains(strings.Fields("run skip count cpu parallel timeout bench fuzz"), name)) {
			return fmt.Errorf("faultline test does not take %s after -args; write it as -%s, before -args", arg, name)
		}
	}
	return nil
}

// set takes a flag that go test or faultline test knows.
func (r *Request) set(name, value string, hasValue bool) error {
	if isOwn, _ := lookUp(ownFlags, name); isOwn {
		return r.setOwn(name, value, hasValue)
	}
	var err error
	switch name {
	case "run":
		r.Run = value
	case "skip":
		r.Skip = value
	case "mod":
		if r.Mod = value; value != "mod" && value != "readonly" && value != "vendor" {
			return fmt.Errorf("-mod is %q; use readonly, mod or vendor", value)
		}
		return nil
	case "count":
		r.Count, err = positive("-count", value)
		return err
	case "timeout":
		if r.Timeout, err = time.ParseDuration(value); err != nil {
			return fmt.Errorf("-timeout is %q; it must be a duration such as 30s", value)
		}
		r.Timeout = cmp.Or(max(r.Timeout, 0), -1)
		return nil
	case "parallel":
		r.Parallel, err = positive("-parallel", value)
	case "json":
		r.JSON, err = isOn("-json", value, hasValue)
	case "v":
		r.Verbose = value != "false"
	}
	if hasValue {
		name += "=" + value
	}
	r.Flags = append(r.Flags, "-"+name)
	return err
}

// setOwn takes a flag of faultline test.
func (r *Request) setOwn(name, value string, hasValue bool) (err error) {
	switch name {
	case "seeds":
		_, err = positive("--seeds", value)
		r.Settings = append(r.Settings, "FAULTLINE_SEEDS="+value)
	case "budget":
		if d, err := time.ParseDuration(value); err != nil || d < time.Millisecond || d > 1000*time.Hour {
			return fmt.Errorf("--budget is %q; it must be a duration from 1ms to 1000h, such as 1m", value)
		}
		r.Settings = append(r.Settings, "FAULTLINE_BUDGET="+value)
	case "preemptions":
		if n, err := strconv.Atoi(value); err != nil || n < 0 {
			return fmt.Errorf("--preemptions is %q; it must be 0 or a positive number", value)
		}
		r.Settings = append(r.Settings, "FAULTLINE_PREEMPTIONS="+value)
	case "max-delay":
		if d, err := time.ParseDuration(value); err != nil || d < 0 {
			return fmt.Errorf("--max-delay is %q; it must be 0 or a duration such as 1s", value)
		}
		r.Settings = append(r.Settings, "FAULTLINE_MAX_DELAY="+value)
	case "leaks":
		if value != "warn" && value != "fail" {
			return fmt.Errorf("--leaks is %q; use fail or warn", value)
		}
		r.WarnOnLeaks = value == "warn"
	case "timing":
		if value != "warn" && value != "fail" {
			return fmt.Errorf("--timing is %q; use fail or warn", value)
		}
		r.WarnOnTiming = value == "warn"
	case "focus":
		r.Focus = value
	case "since": // a CI job may have no revision to give
		r.Since = value
	case "with":
		err = r.addServer(value)
	case "schema":
		if r.Schema != "" {
			return errors.New("--schema is given twice; put the scripts into one directory, and name that")
		}
		r.Schema, err = filepath.Abs(value)
	case "accept":
		r.Accept, err = isOn("--accept", value, hasValue)
	case "finding":
		for number := range strings.SplitSeq(value, ",") {
			n, err := positive("--finding", number)
			if err != nil {
				return err
			}
			r.Findings = append(r.Findings, n)
		}
	case "simulated-only":
		r.SimulatedOnly, err = isOn("--simulated-only", value, hasValue)
		r.asksForReal = !r.SimulatedOnly
	}
	return err
}

func positive(flag, value string) (int, error) {
	n, err := strconv.Atoi(value)
	if err != nil || n < 1 {
		return 0, fmt.Errorf("%s is %q; it must be a positive number", flag, value)
	}
	return n, nil
}

func isOn(flag, value string, hasValue bool) (bool, error) {
	on, err := strconv.ParseBool(value)
	if hasValue && err != nil {
		return false, fmt.Errorf("%s is %q; it must be true or false", flag, value)
	}
	return on || !hasValue, nil
}

// flagIsOn reports whether the last use of a boolean flag of go test turns it on.
func (r *Request) flagIsOn(name string) (on bool) {
	for _, flag := range r.Flags {
		if own, value, hasValue := splitFlag(flag); own == name {
			on, _ = isOn(flag, value, hasValue) // go test refuses other values
		}
	}
	return on
}

// flagValue returns the last value of a flag of go test, or "".
func (r *Request) flagValue(name string) (last string) {
	for _, flag := range r.Flags {
		if own, value, _ := splitFlag(flag); own == name {
			last = value
		}
	}
	return last
}

// Race reports whether the tests run with the race detector.
func (r *Request) Race() bool { return r.flagIsOn("race") }

// build returns the flags that change which code is built.
func (r *Request) build() []string {
	return slices.DeleteFunc(slices.Clone(r.Flags), func(flag string) bool {
		name, _, _ := splitFlag(flag)
		known, _ := lookUp(buildFlags, name)
		return !known
	})
}
