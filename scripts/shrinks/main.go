// Command shrinks shrinks a failure of each planted bug in the examples of ordinary programs, with the
// default settings. It fails unless shrinking finishes for nine of ten bugs. The bank needs PostgreSQL.
//
// Arguments name the examples to run, such as coupons.
package main

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/scripts/internal/workspace"
)

var examples = []string{"accounts", "coupons", "shop", "services/bank"}

func main() {
	if len(os.Args) > 1 {
		examples = os.Args[1:]
	}
	workspace.Main("shrinks", run)
}

// run needs an empty folder for artifacts, because an earlier artifact would spare the search.
func run(w *workspace.Workspace, artifacts string) error {
	env := slices.DeleteFunc(w.Env(), func(pair string) bool {
		return strings.HasPrefix(pair, "FAULTLINE_") && !strings.HasPrefix(pair, "FAULTLINE_CACHE=")
	})
	goTest := func(example string, settings []string, flags ...string) (string, error) {
		cmd := exec.Command("go", slices.Concat([]string{"test", "-count=1", "./docs/examples/" + example}, flags)...)
		cmd.Dir, cmd.Env = w.Root, slices.Concat(env, settings, []string{"FAULTLINE_PROGRAMS=required"})
		out, err := cmd.CombinedOutput()
		return string(out), err
	}
	all, finished := 0, 0
	for _, example := range examples {
		var allBugs []string
		if example == "accounts" { // the others find all of their bugs by default
			allBugs = []string{"THOROUGH=1"}
		}
		out, err := goTest(example, allBugs, "-v", "-run=^TestFinds")
		bugs := bugsIn(out)
		if err != nil || len(bugs) == 0 {
			return errors.Join(fmt.Errorf("the tests of %s have not found its bugs:\n%s", example, out), err)
		}
		for _, b := range bugs {
			began := time.Now()
			out, _ := goTest(example, []string{"FAULTLINE_SEED=" + b.seed, "FAULTLINE_ARTIFACTS=" + artifacts}, "-run="+b.test) // it must fail
			left, done := outcome(out)
			if all++; done {
				finished++
			}
			fmt.Printf("%s %s: %s (%v)\n", example, strings.NewReplacer("^", "", "$", "").Replace(b.test), left, time.Since(began).Round(time.Second))
		}
	}
	fmt.Printf("shrinking has finished for %d of %d bugs\n", finished, all)
	if 10*finished < 9*all {
		return errors.New("that is less than nine of ten")
	}
	return nil
}

// bug is a failing seed, and the pattern for its test.
type bug struct{ seed, test string }

var replayCommand = regexp.MustCompile(`replay: .* FAULTLINE_SEED=(\S+) go test .*-run '(\S+)'`)

// bugsIn returns the failures whose replay commands a test has printed. TestPlanted shows a bug that
// another test finds too.
func bugsIn(output string) (bugs []bug) {
	for _, m := range replayCommand.FindAllStringSubmatch(output, -1) {
		if m[2] != "^TestPlanted$" {
			bugs = append(bugs, bug{m[1], m[2]})
		}
	}
	return bugs
}

var shrunk = regexp.MustCompile(`fails in the same way (with .*|without faults):`)

// outcome says what shrinking has left according to the output of a failure, and whether it has finished.
func outcome(output string) (left string, finished bool) {
	m := shrunk.FindStringSubmatch(output)
	switch {
	case m == nil:
		return "NOT SHRUNK", false
	case strings.Contains(output, "shrinking ran out of time"):
		return "UNFINISHED, fails " + m[1], false
	}
	return "fails " + m[1], true
}
