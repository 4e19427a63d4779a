package main

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"golang.org/x/mod/modfile"
)

var (
	failing    = regexp.MustCompile(`(?m)^ *seed: +(0x[0-9a-f]+)`)
	shrunk     = regexp.MustCompile(`(?ms)^ *((the shrunk run fails in|it fails in|shrinking has removed|not shrunk:|shrunk:) .*?)\n\s*(\n|seed: )`)
	summary    = regexp.MustCompile(`faultline: (\d+) runs?[ ,]`)
	ofWorkload = regexp.MustCompile(`(?m)^ *check: +([^:]+):`)
	what       = regexp.MustCompile(`faultline: (.+?) at \S+, event \d+`)
)

// trial is the test of a harness with one version of a module.
type trial struct {
	bug         bug
	dir         string // for its files
	environment []string
	harness     string // folder
}

// search runs the seeds 1, 2, … up to last until one fails as the bug does. Old versions have
// several bugs, so it collects other failures and goes on. It runs some seeds at a time, and then
// twice as many, because each start of the test takes time. The bug's own Seed goes first.
func (t *trial) search(last int) (found *failure, others []failure, err error) {
	if seed := t.bug.Seed; seed > 0 {
		// A seed can come to mean another run. Then the search below finds a new one.
		failures, err := t.run(seed, seed, 0)
		if err != nil {
			return nil, nil, err
		}
		if len(failures) > 0 && failures[0].is(t.bug) {
			return &failures[0], nil, nil
		}
	}
	for first, some := 1, 10; first <= last; first, some = first+some, 2*some {
		failures, err := t.run(first, min(first+some-1, last), 0)
		if err != nil {
			return nil, nil, err
		}
		for _, f := range failures {
			if f.is(t.bug) {
				return &f, others, nil
			}
			others = append(others, f)
		}
	}
	return nil, others, nil
}

// shrink shrinks the failure of a seed, and returns the lines of the test that describe the
// result.
func (t *trial) shrink(seed int, budget time.Duration) (string, error) {
	failures, err := t.run(seed, seed, budget)
	if err != nil {
		return "", err
	}
	if len(failures) == 0 {
		return "", fmt.Errorf("seed %d passes when it is run again", seed)
	}
	small := shrunk.FindStringSubmatch(failures[0].out)
	if small == nil {
		return "", fmt.Errorf("the output does not say what shrinking has left:\n%s", failures[0].out)
	}
	return "\n  " + small[1], nil
}

// prepare builds the test of a bug with one version. Its files replace the files of the previous trial.
func (r *runner) prepare(b bug, version string) (*trial, error) {
	t := &trial{bug: b, dir: r.dir, environment: environment(), harness: filepath.Join(r.workspace.Root, b.Harness)}
	if err := r.write(t.mod(), b, version); err != nil {
		return nil, err
	}
	list := []string{"list", "-mod=mod", "-modfile=" + t.mod(), "-deps", "-test", "."}
	if b.IsCommand {
		list = append(list, b.Module)
	}
	if out, err := t.command(nil, "go", list...); err != nil { // completes go.mod and go.sum
		return nil, fmt.Errorf("%s %s does not fit the harness: %w\n%s", b.Module, version, err, out)
	}
	// go test would compile the release twice, with the simulated runtime and without it.
	if out, err := t.command(nil, r.faultline, "warm", "-o", t.binary(), ".", "-modfile="+t.mod()); err != nil {
		return nil, fmt.Errorf("%s %s does not compile with the harness: %w\n%s", b.Module, version, err, out)
	}
	return t, nil
}

func (t *trial) mod() string { return filepath.Join(t.dir, "go.mod") }

func (t *trial) binary() string { return filepath.Join(t.dir, "harness.test") }

func (t *trial) command(environment []string, name string, args ...string) (string, error) {
	cmd := exec.Command(name, args...)
	cmd.Dir, cmd.Env = t.harness, slices.Concat(t.environment, environment)
	out, err := cmd.CombinedOutput()
	return string(out), err
}

// run runs the seeds from first to last, and returns those that have failed, in their order. It
// shrinks each failure within the budget.
//
// Each core gets a share of the seeds and a process of its own. The workers of one process would
// wait while it repeats a failing seed, and many seeds of old releases fail.
func (t *trial) run(first, last int, shrink time.Duration) ([]failure, error) {
	shares := make([][]string, min(runtime.GOMAXPROCS(0), last-first+1))
	for n := first; n <= last; n++ {
		shares[n%len(shares)] = append(shares[n%len(shares)], strconv.Itoa(n))
	}
	failures, errs := make([][]failure, len(shares)), make([]error, len(shares))
	var running sync.WaitGroup
	for i, seeds := range shares {
		running.Go(func() { failures[i], errs[i] = t.runShare(fmt.Sprint("seeds", i), seeds, shrink) })
	}
	running.Wait()
	all := slices.Concat(failures...)
	slices.SortFunc(all, func(a, b failure) int { return cmp.Compare(a.seed, b.seed) })
	return all, errors.Join(errs...)
}

// runShare runs seeds in one process. It keeps their list in a file of this name.
func (t *trial) runShare(name string, seeds []string, shrink time.Duration) ([]failure, error) {
	list := filepath.Join(t.dir, name)
	if err := os.WriteFile(list, []byte(strings.Join(seeds, "\n")), 0o666); err != nil {
		return nil, err
	}
	budget := "off"
	if shrink > 0 {
		budget = shrink.String()
	}
	out, err := t.command([]string{"FAULTLINE_SHRINK=" + budget, "FAULTLINE_SEED_LIST=@" + list}, t.binary(), "-test.v", "-test.timeout=4h", "-test.run="+t.bug.test())
	done := runs(out)
	if done == 0 || done < len(seeds) && err == nil { // such as when the process has crashed
		return nil, fmt.Errorf("%s: only %d of %d seeds were run:\n%s", t.bug.Module, done, len(seeds), out)
	}
	if err == nil {
		return nil, nil
	}
	var failures []failure
	for _, test := range strings.Split(out, "=== RUN ") {
		test, _, _ = strings.Cut(test, "=== NAME ") // before the summary of all seeds
		found := failing.FindStringSubmatch(test)
		if found == nil {
			continue
		}
		n, err := strconv.ParseInt(found[1], 0, 64)
		if err != nil {
			return nil, err
		}
		failures = append(failures, failure{int(n), test})
	}
	if len(failures) == 0 {
		return nil, fmt.Errorf("%s: %w\n%s", t.bug.Module, err, out)
	}
	if done >= len(seeds) {
		return failures, nil
	}
	later, err := t.runShare(name, seeds[done:], shrink) // a test ends at a system that does not start
	return append(failures, later...), err
}

// runs returns how many runs the output of a test says that there were.
func runs(out string) (sum int) {
	for _, found := range summary.FindAllStringSubmatch(out, -1) {
		n, _ := strconv.Atoi(found[1]) // it has digits only
		sum += n
	}
	return sum
}

// failure is a seed that has failed.
type failure struct {
	seed int
	out  string
}

// is reports whether it fails as the bug does.
func (f failure) is(b bug) bool {
	return strings.Contains(f.out, b.Failure) && strings.Contains(f.out, b.Setting)
}

// head returns the first lines of its output.
func (f failure) head(lines int) string {
	all := strings.Split(f.out, "\n")
	return strings.Join(all[:min(lines, len(all))], "\n")
}

// seedsOf lists the seeds of failures.
func seedsOf(failures []failure) string {
	var list []string
	for _, f := range failures {
		list = append(list, strconv.Itoa(f.seed))
	}
	return strings.Join(list, ", ")
}

// summarize says in how many seeds each check has failed, and shows one.
func summarize(failures []failure) string {
	count, first := map[string]int{}, map[string]failure{}
	for _, f := range failures {
		name := "unknown"
		if found := what.FindStringSubmatch(f.out); found != nil {
			name = found[1]
		} else if found := ofWorkload.FindStringSubmatch(f.out); found != nil {
			name = found[1]
		}
		if count[name]++; count[name] == 1 {
			first[name] = f
		}
	}
	var list []string
	for _, name := range slices.Sorted(maps.Keys(count)) {
		list = append(list, fmt.Sprintf("%s in %d, such as seed %d:\n%s", name, count[name], first[name].seed, first[name].head(20)))
	}
	return strings.Join(list, "\n")
}

func environment() []string {
	return append(os.Environ(), "GOWORK=off", "GOFLAGS=", "FAULTLINE_KEEP_GOING=1", "FAULTLINE_PARALLEL=1", "FAULTLINE_ARTIFACTS=off")
}

// write writes a go.mod for the harness of a bug: with this version of the module, and with
// the siblings of the workspace.
func (r *runner) write(name string, b bug, version string) error {
	module := filepath.Join(r.workspace.Root, r.workspace.ModuleOf(b.Harness+"/"), "go.mod")
	data, err := os.ReadFile(module)
	if err != nil {
		return err
	}
	f, err := modfile.Parse(module, data, nil)
	if err != nil {
		return err
	}
	for _, req := range f.Require {
		if req.Indirect || slices.Contains(b.Unpinned, req.Mod.Path) { // new ones need not fit old versions
			if err := f.DropRequire(req.Mod.Path); err != nil {
				return err
			}
		}
	}
	for _, path := range append([]string{b.Module}, b.Together...) {
		if err := f.AddRequire(path, version); err != nil {
			return err
		}
		if err := f.AddReplace(path, "", path, version); err != nil { // also if another module wants a newer one
			return err
		}
	}
	if b.IsCommand {
		if err := f.AddTool(b.Module); err != nil {
			return err
		}
	}
	for _, m := range r.workspace.Modules {
		if err := f.AddReplace(m.Path, "", m.Dir, ""); err != nil {
			return err
		}
	}
	f.Cleanup()
	if data, err = f.Format(); err != nil {
		return err
	}
	return os.WriteFile(name, data, 0o666)
}
