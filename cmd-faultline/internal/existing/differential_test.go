package existing

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"os/exec"
	"slices"
	"strings"
	"testing"
)

var (
	generatedPackages = flag.Int("differential.packages", 8, "how many packages TestAgreesWithGoTest generates")
	generatorSeed     = flag.Uint64("differential.seed", 1, "the seed from which it generates them")
)

// Bodies of generated tests. Each has the same result in every run of go test.
var (
	passingBodies = []string{
		``,
		`t.Skip("not today")`,
		`t.Parallel()`,
		`done := make(chan int); go close(done); <-done`,
		`testing.AllocsPerRun(1, func() {})`,
		`t.Cleanup(func() { time.Sleep(time.Millisecond) })`,
	}
	failingBodies = []string{
		`t.Error("wrong")`,
		`t.Parallel(); t.FailNow()`,
		`t.Error("wrong"); t.Skip("too late")`,
		`t.Cleanup(t.Fail)`,
		`done := make(chan int); go func() { t.Error("wrong"); close(done) }(); <-done`,
		`if testing.AllocsPerRun(1, func() {}) == 0 { t.Error("wrong on the real machine") }`,
		`if os.Getenv("PWD") == "" { t.Skip() }; t.Fail()`,
	}
	// endingBodies end the process of go test, so the tests after them have no result there.
	endingBodies = []string{
		`panic("oops")`,
		`go panic("oops"); time.Sleep(time.Minute)`,
		`os.Exit(0)`,
		`os.Exit(3)`,
		`runtime.Goexit()`,
	}
	// leavesWorker fails only under the TestMain that counts workers.
	leavesWorker = `workers.Add(1); go func() { time.Sleep(5 * time.Second); workers.Add(-1) }()`

	testMains = []string{
		``,
		`func TestMain(m *testing.M) { m.Run() }`,
		`func TestMain(m *testing.M) { code := m.Run(); os.Exit(max(code, int(min(workers.Load(), 1)))) }`,
		`func TestMain(m *testing.M) { os.Exit(max(m.Run(), m.Run())) }`,
	}
)

// runsTwice is the index of the TestMain under which go test has two results for each test.
const runsTwice = 3

// generator writes the packages of a module.
type generator struct {
	*rand.Rand
	bodies []string // of the tests that are still to be written in this package
}

func (g *generator) pick(list []string) string { return list[g.IntN(len(list))] }

// body returns the body of a test, which may have subtests.
func (g *generator) body(depth int) string {
	if depth < 2 && len(g.bodies) > 1 && g.IntN(3) == 0 {
		first, second := g.body(depth+1), g.body(depth+1)
		name := g.pick([]string{"same", "other one", "a/b", ""})
		return fmt.Sprintf("t.Run(\"same\", func(t *testing.T) { %s }); t.Run(%q, func(t *testing.T) { %s })", first, name, second)
	}
	if len(g.bodies) == 0 {
		return ""
	}
	body := g.bodies[0]
	g.bodies = g.bodies[1:]
	return body
}

// files returns the two test files of package number n. Their tests have the same names. At most one body
// is wrong in most packages, so that no failure covers for another.
func (g *generator) files(n int) (internal, external string) {
	g.bodies = nil
	for range 5 {
		g.bodies = append(g.bodies, g.pick(passingBodies))
	}
	extra := ""
	switch n % 8 {
	case 0:
	case 1, 4:
		for range 4 {
			g.bodies = append(g.bodies, g.pick(failingBodies))
		}
	case 2:
		g.bodies = append([]string{leavesWorker}, g.bodies...)
	case 3, 7:
		g.bodies = append(g.bodies, g.pick(endingBodies))
	case 5:
		extra = "func Example() {\n\tprintln()\n\t// Output: something else\n}\n"
	case 6:
		extra = "func FuzzSeeds(f *testing.F) { f.Add(1); f.Add(2); f.Fuzz(func(t *testing.T, n int) { if n == 2 { t.Fail() } }) }\n"
	}
	if g.bodies[0] != leavesWorker { // it needs the variable of the internal file
		g.Shuffle(len(g.bodies), func(i, j int) { g.bodies[i], g.bodies[j] = g.bodies[j], g.bodies[i] })
	}
	const head = "package %s\n\nimport (\"os\"; \"runtime\"; \"sync/atomic\"; \"testing\"; \"time\")\n\n" +
		"var _, _, _ = os.Exit, runtime.Goexit, time.Sleep\nvar workers atomic.Int64\nvar _ testing.T\n%s\n"
	files := [2]string{fmt.Sprintf(head, "p", testMains[n%len(testMains)]), fmt.Sprintf(head, "p_test", extra)}
	for i := 0; len(g.bodies) > 0; i++ {
		files[i%2] += fmt.Sprintf("func Test%d(t *testing.T) { %s }\n", i/2, g.body(0))
	}
	return files[0], files[1]
}

// TestAgreesWithGoTest compares faultline test with go test on generated packages. Whatever fails there must fail
// here. If go test gets to the end of a package, each of its tests and subtests must have the same result.
func TestAgreesWithGoTest(t *testing.T) {
	needs(t, "END_TO_END")
	g := &generator{Rand: rand.New(rand.NewPCG(*generatorSeed, 0))} //nolint:gosec // the same packages each time
	files := map[string]string{"go.mod": "module example.com/generated\n\ngo 1.27.0\n"}
	for n := range *generatedPackages {
		files[fmt.Sprintf("p%d/a_test.go", n)], files[fmt.Sprintf("p%d/b_test.go", n)] = g.files(n)
	}
	dir := t.TempDir()
	writeFiles(t, dir, files)
	t.Setenv("FAULTLINE_ARTIFACTS", "off")
	t.Setenv("FAULTLINE_SHRINK", "off")
	result, out := run(t, dir, "--seeds=2", "--max-delay=0", "-json", "./...")
	plainOut, _ := exec.CommandContext(t.Context(), "go", "test", "-vet=off", "-count=1", "-json", "./...").Output() // tests fail
	ours, plain := decodeEvents(t, out), decodeEvents(t, string(plainOut))
	if len(result.Missing) > 0 {
		t.Errorf("tests have no outcome: %q\n%s", result.Missing, out)
	}
	for n := range *generatedPackages {
		path := fmt.Sprint("example.com/generated/p", n)
		source := files[fmt.Sprintf("p%d/a_test.go", n)] + files[fmt.Sprintf("p%d/b_test.go", n)]
		fails := func(e event) bool { return e.Package == path && e.Test == "" && e.Action == "fail" }
		if got, want := slices.ContainsFunc(ours, fails), slices.ContainsFunc(plain, fails); got != want || want != (n%8 != 0) {
			t.Errorf("%s fails: %v, and under go test: %v\n%s", path, got, want, source)
		}
		endsEarly := slices.ContainsFunc(endingBodies, func(body string) bool { return strings.Contains(source, "{ "+body+" }") })
		if !endsEarly && n%len(testMains) != runsTwice && !strings.Contains(source, leavesWorker) { // that fails a test here, and only the package there
			compareResults(t, path, resultsIn(ours), resultsIn(plain), source)
		}
	}
}

// compareResults compares the results of a package's tests.
func compareResults(t *testing.T, path string, ours, plain map[[2]string][]string, source string) {
	t.Helper()
	for _, results := range []map[[2]string][]string{ours, plain} {
		for key := range results {
			if key[0] == path && !slices.Equal(ours[key], plain[key]) {
				t.Errorf("%s %s: %q, and under go test: %q\n%s", path, key[1], ours[key], plain[key], source)
				return
			}
		}
	}
}
