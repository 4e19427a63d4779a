package existing

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/simgo/testbinary"
)

// Request is a command line of faultline test.
type Request struct {
	Packages    []string
	Flags       []string      // for go test, each with its value after an equals sign
	Args        []string      // -args and what follows it
	Run, Skip   string        // patterns of go test
	Settings    []string      // FAULTLINE_ variables that flags stand for, as NAME=value
	Timeout     time.Duration // 0 if it is not given, and negative for none
	WarnOnLeaks bool
}

var (
	// buildFlags change which code is built. Those with a value are followed by an equals sign.
	buildFlags = strings.Fields("race msan asan trimpath tags= overlay= ldflags= gcflags= asmflags= pgo= buildmode= compiler= gccgoflags= installsuffix= pkgdir=")
	// valueFlags are the other flags whose value can be the next argument.
	valueFlags = strings.Fields("run skip seeds budget preemptions leaks count timeout parallel cpu shuffle list p o vet exec covermode coverpkg coverprofile outputdir " +
		"cpuprofile memprofile memprofilerate blockprofile blockprofilerate mutexprofile mutexprofilefraction trace")
	// refusedFlags say what to do in place of a flag.
	refusedFlags = map[string]string{
		"bench":    "benchmarks measure real time; run them with go test",
		"fuzz":     "run fuzz tests with go test",
		"c":        "it only runs tests",
		"C":        "change to that directory first",
		"toolexec": "it needs this flag itself",
		"mod":      "it builds in a temporary workspace, from the module cache",
		"modfile":  "it builds in a temporary workspace, from the go.mod file of each module",
	}
)

// WithGoFlags puts those flags of GOFLAGS before the arguments that faultline test must know of. The go
// command applies the others by itself.
func WithGoFlags(ctx context.Context, args []string) ([]string, error) {
	flags, err := testbinary.GoFlags(ctx, "")
	known := slices.Concat(buildFlags, []string{"run", "skip", "timeout", "short", "json"})
	return append(slices.DeleteFunc(flags, func(flag string) bool {
		name, _, _ := strings.Cut(strings.TrimPrefix(strings.TrimLeft(flag, "-"), "test."), "=")
		return !slices.Contains(known, name) && !slices.Contains(known, name+"=")
	}), args...), err
}

// Parse reads the arguments of faultline test.
func Parse(args []string) (*Request, error) {
	r := &Request{}
	for i := 0; i < len(args); i++ {
		if !strings.HasPrefix(args[i], "-") {
			r.Packages = append(r.Packages, args[i])
			continue
		}
		name, value, hasValue := strings.Cut(strings.TrimLeft(args[i], "-"), "=")
		name = strings.TrimPrefix(name, "test.")
		if name == "args" {
			r.Args = args[i:]
			break
		}
		if why := refusedFlags[name]; why != "" {
			return nil, fmt.Errorf("faultline test does not take -%s: %s", name, why)
		}
		for _, own := range []string{"budget", "preemptions", "seeds", "leaks"} {
			if !hasValue && (name+"s" == own || name == own+"s") { // its value would be taken for a package
				return nil, fmt.Errorf("faultline test has no flag %s; use --%s", args[i], own)
			}
		}
		if !hasValue && (slices.Contains(valueFlags, name) || slices.Contains(buildFlags, name+"=")) {
			if i++; i == len(args) {
				return nil, fmt.Errorf("-%s needs a value", name)
			}
			value, hasValue = args[i], true
		}
		if err := r.set(name, value, hasValue); err != nil {
			return nil, err
		}
	}
	if len(r.Packages) == 0 {
		r.Packages = []string{"."}
	}
	return r, nil
}

func (r *Request) set(name, value string, hasValue bool) error {
	switch {
	case name == "run":
		r.Run = value
	case name == "skip":
		r.Skip = value
	case name == "seeds":
		if n, err := strconv.Atoi(value); err != nil || n < 1 {
			return fmt.Errorf("--seeds is %q; it must be a positive number", value)
		}
		r.Settings = append(r.Settings, "FAULTLINE_SEEDS="+value)
	case name == "budget":
		if d, err := time.ParseDuration(value); err != nil || d < time.Millisecond || d > 1000*time.Hour {
			return fmt.Errorf("--budget is %q; it must be a duration from 1ms to 1000h, such as 1m", value)
		}
		r.Settings = append(r.Settings, "FAULTLINE_BUDGET="+value)
	case name == "preemptions":
		if n, err := strconv.Atoi(value); err != nil || n < 0 {
			return fmt.Errorf("--preemptions is %q; it must be 0 or a positive number", value)
		}
		r.Settings = append(r.Settings, "FAULTLINE_PREEMPTIONS="+value)
	case name == "timeout":
		var err error
		if r.Timeout, err = time.ParseDuration(value); err != nil {
			return fmt.Errorf("-timeout is %q; it must be a duration such as 30s", value)
		}
		r.Timeout = cmp.Or(r.Timeout, -1)
	case name == "leaks":
		if value != "warn" && value != "fail" {
			return fmt.Errorf("--leaks is %q; use fail or warn", value)
		}
		r.WarnOnLeaks = value == "warn"
	case hasValue:
		r.Flags = append(r.Flags, "-"+name+"="+value)
	default:
		r.Flags = append(r.Flags, "-"+name)
	}
	return nil
}

// build returns the flags that change which code is built.
func (r *Request) build() []string {
	return slices.DeleteFunc(slices.Clone(r.Flags), func(flag string) bool {
		name, _, _ := strings.Cut(flag[1:], "=")
		return !slices.Contains(buildFlags, name) && !slices.Contains(buildFlags, name+"=")
	})
}

// selection returns -run and -skip for go test. They select only top-level tests, because the subtests
// that go test sees are seeds.
func (r *Request) selection() (flags []string) {
	if run := topLevel(r.Run, true); run != "" {
		flags = append(flags, "-run="+run)
	}
	if skip := topLevel(r.Skip, false); skip != "" {
		flags = append(flags, "-skip="+skip)
	}
	return flags
}

// topLevel returns the part of a pattern that is about top-level tests. It leaves out the alternatives
// that name subtests, unless parents is set.
func topLevel(pattern string, parents bool) string {
	var kept []string
	for _, alternative := range protocol.Split(pattern, '|') {
		if levels := protocol.Split(alternative, '/'); parents || len(levels) == 1 {
			kept = append(kept, levels[0])
		}
	}
	return strings.Join(kept, "|")
}
