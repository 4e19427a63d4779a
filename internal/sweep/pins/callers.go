package pins

import (
	"context"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/internal/gotest"
	"github.com/hmdsefi/faultline/internal/gotest/env"
	"github.com/hmdsefi/faultline/simgo/testbinary"
)

// callers has the names of the test functions that have called Run.
var callers sync.Map //faultline:allow package-var it changes no run, and is about the whole process

// callersExpected is done when the end of all tests will report pins of functions that are no callers.
var callersExpected sync.Once //faultline:allow package-var it changes no run, and is about the whole process

// ExpectCallers has pins reported whose test function passes without calling Run. That is known when
// all functions have run, and only if the flags of go test leave none out.
func ExpectCallers(t *testing.T, test gotest.Test) {
	for _, name := range []string{"test.run", "test.skip"} {
		if f := flag.Lookup(name); f == nil || f.Value.String() != "" {
			return
		}
	}
	whole := parentOf(topOf(t))
	if whole == nil {
		return
	}
	callersExpected.Do(func() {
		whole.Cleanup(func() {
			if !whole.Failed() && !reportPinsWithoutCaller(t, test) {
				whole.Fail()
			}
		})
	})
}

// reportPinsWithoutCaller reports pins of test functions that have not called Run, and returns false
// if one of these passes. As for subtests, there is only a warning if it has skipped itself.
func reportPinsWithoutCaller(t *testing.T, p gotest.Test) bool {
	var lost, idle []string
	for _, function := range p.Functions() {
		if _, called := callers.Load(function); called || !strings.HasPrefix(function, "Test") {
			continue
		}
		p.Name = function
		folders := unusedPins(p, nil)
		if len(folders) == 0 {
			continue
		}
		result, skipped := repeat(t, function)
		for _, path := range folders {
			isOf := func(test string) bool { return pinsFunction(filepath.Base(path), test) }
			switch {
			case result == "PASS" && !slices.ContainsFunc(skipped, isOf):
				lost = append(lost, path)
			case result != "":
				idle = append(idle, path)
			}
		}
	}
	if len(idle) > 0 {
		_, _ = fmt.Fprintf(testbinary.Terminal(), "faultline: %s%s\n", untestedPins, strings.Join(idle, ", "))
	}
	if len(lost) > 0 { // the test of the whole package has no log
		_, _ = fmt.Fprintf(os.Stdout, "faultline: pinned failures are never tested, because the test of their name passes without calling faultline.Run; "+
			"rename the folder to its test's name, or remove it\n\t%s\n", strings.Join(lost, "\n\t"))
	}
	return len(lost) == 0
}

// repeatTime is how much real time a test function may take in a process of its own.
const repeatTime = time.Minute

var resultLine = regexp.MustCompile(`(?m)^ *--- (PASS|FAIL|SKIP): (\S+) \(`)

// repeat runs a test function in another process, where Run does nothing. It returns PASS, FAIL, SKIP, or
// nothing if this binary lacks the function, and which of its tests have skipped themselves. This process
// cannot know: package testing keeps a result only in the test's own T, and prints it only with -v.
func repeat(t *testing.T, function string) (result string, skipped []string) {
	ctx, cancel := context.WithTimeout(context.Background(), repeatTime)
	defer cancel()
	cmd, err := testbinary.Results(ctx, t, function)
	if err != nil {
		return "", nil
	}
	var out strings.Builder
	cmd.Env = append(cmd.Env, env.WorkerVariable+"=none")
	cmd.Stdout, cmd.Stderr = &out, &out
	cmd.WaitDelay = time.Second
	_ = testbinary.Run(cmd) // a test that fails now has passed before, which is a warning
	for _, m := range resultLine.FindAllStringSubmatch(out.String(), -1) {
		if m[2] == function {
			result = m[1]
		}
		if m[1] == "SKIP" {
			skipped = append(skipped, m[2])
		}
	}
	return result, skipped
}
