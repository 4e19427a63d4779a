package scripts

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// go test passes if its pattern selects nothing, or if all tests skip themselves. So a test that is renamed or moved
// could leave its lane unnoticed.

// goTest matches a go test command of .ci/run, with its variables and its arguments.
var goTest = regexp.MustCompile(`((?:\w+=\S+ )*)go test ((?:\\\n|.)*)`)

// readAll returns the text of all files that a pattern matches below the root.
func readAll(t *testing.T, pattern string) string {
	t.Helper()
	names, _ := filepath.Glob(filepath.Join("..", pattern))
	if len(names) == 0 {
		t.Errorf("no file matches %s", pattern)
	}
	var all []byte
	for _, name := range names {
		text, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, text...)
	}
	return string(all)
}

// testsIn returns the names of the tests in the packages among some arguments, such as ./a and ./b/{c,d}.
func testsIn(t *testing.T, args string) (names []string) {
	t.Helper()
	declaration := regexp.MustCompile(`(?m)^func (Test\w+)`)
	for _, arg := range regexp.MustCompile(`\s\./([^\s{]*)\{?([^\s}]*)`).FindAllStringSubmatch(args, -1) {
		for end := range strings.SplitSeq(arg[2], ",") {
			for _, m := range declaration.FindAllStringSubmatch(readAll(t, arg[1]+end+"/*_test.go"), -1) {
				names = append(names, m[1])
			}
		}
	}
	return names
}

func TestLanesSelectTestsThatExist(t *testing.T) {
	runFlag := regexp.MustCompile(`-run[ =]'?(\^?)\(?([\w|.*]+)\)?(\$?)`)
	checked := 0
	for _, command := range goTest.FindAllStringSubmatch(readAll(t, ".ci/run"), -1) {
		run := runFlag.FindStringSubmatch(command[2])
		if run == nil {
			continue
		}
		tests := testsIn(t, command[2])
		for name := range strings.SplitSeq(run[2], "|") {
			checked++
			if !slices.ContainsFunc(tests, regexp.MustCompile(run[1]+name+run[3]).MatchString) {
				t.Errorf("%s selects no test in: %s", name, command[0])
			}
		}
	}
	if checked == 0 {
		t.Error("no command has -run; the patterns may be wrong")
	}
}

func TestLanesSetOnlyListedVariables(t *testing.T) {
	listed := readAll(t, "HACKING.md") + readAll(t, "BENCHMARKS.md") + readAll(t, "docs/measurements.md")
	turnsNoTestOn := regexp.MustCompile(`^(FAULTLINE_\w+|C?GO\w+|PATH)$`)
	for _, command := range goTest.FindAllStringSubmatch(readAll(t, ".ci/run"), -1) {
		for setting := range strings.FieldsSeq(command[1]) {
			name, _, _ := strings.Cut(setting, "=")
			if !turnsNoTestOn.MatchString(name) && !strings.Contains(listed, name+"=") {
				t.Errorf("HACKING.md does not list %s, which a lane sets: %s", name, command[0])
			}
		}
	}
}
