package cli

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/cmd-faultline/internal/diff"
	"github.com/hmdsefi/faultline/cmd-faultline/internal/shelf"
	"github.com/hmdsefi/faultline/cmd-faultline/internal/twice"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/testpattern"
)

func determinismCommand(s *session) *cobra.Command {
	var o determinismOptions
	c := &cobra.Command{
		Use: "determinism [PACKAGE]", Short: "run seeds in two processes and compare their traces",
		RunE: func(c *cobra.Command, args []string) error {
			if n := c.ArgsLenAtDash(); n >= 0 {
				args, o.flags = args[:n], args[n:]
			}
			if len(args) > 1 {
				return usagef("determinism takes one package, not %d; put flags of go test behind --", len(args))
			}
			return withOutput(s.determinism(cmp.Or(strings.Join(args, ""), "."), o))
		},
	}
	c.Flags().StringVar(&o.run, "run", ".", "`REGEXP`: run these tests, as go test does")
	c.Flags().IntVar(&o.seeds, "seeds", 100, "`N`: run that many seeds of each test")
	c.Flags().BoolVar(&o.race, "race", false, "build the second process with the race detector")
	return c
}

type determinismOptions struct {
	run   string
	seeds int
	race  bool
	flags []string // of go test, for both processes
}

// determinism runs the seeds of tests in two processes.
func (s *session) determinism(pkg string, o determinismOptions) error {
	if o.seeds < 1 {
		return usagef("--seeds %d: give 1 or more", o.seeds)
	}
	dir := listedDir(pkg, "")
	if dir == "" {
		return fmt.Errorf("there is no package %s; give one package, as go list does", pkg)
	}
	temp, err := os.MkdirTemp("", "faultline-determinism-")
	if err != nil {
		return err
	}
	// An interrupt ends the processes, and what they have left is removed.
	ctx, stop := signal.NotifyContext(s.context(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	interruptible := *s
	interruptible.Context = ctx
	d := &doubleRun{session: &interruptible, pkg: pkg, dir: dir, temp: temp, options: o}
	err = d.do()
	if !d.keep {
		err = errors.Join(err, os.RemoveAll(temp))
	}
	return err
}

// doubleRun is one call of the command.
type doubleRun struct {
	*session
	options determinismOptions
	pkg     string // as the user names it
	dir     string // of the package
	temp    string
	keep    bool // the artifacts in temp
	sides   [2]twice.Side
}

// The two processes have different schedules of the Go runtime, and collect garbage at other
// times.
var conditions = [2][]string{{"GOMAXPROCS=1", "GOGC=10"}, {"GOMAXPROCS=8", "GOGC=400"}}

func (d *doubleRun) do() error {
	if err := d.build(); err != nil {
		return err
	}
	if err := d.tryOne(); err != nil {
		return err
	}
	shown := time.Now()
	out, err := d.compare("seeds", d.options.run, []string{fmt.Sprintf("FAULTLINE_SEEDS=%d", d.options.seeds), "FAULTLINE_SITES=off"}, func(same int) {
		if time.Since(shown) > 30*time.Second {
			shown = time.Now()
			say(d.Err, "the traces of %s are the same so far\n", human.Plural(same, "seed"))
		}
	})
	if err != nil {
		return err
	}
	if out.Differ != nil {
		return d.explain(out)
	}
	say(d.Out, "The traces of %s are the same in both processes: %s; %s.\n",
		human.Plural(len(out.Same), "seed"), d.sides[0].Conditions, d.sides[1].Conditions)
	d.tellFailures(out.Same)
	return nil
}

// tellFailures says how many seeds fail, in both processes alike.
func (d *doubleRun) tellFailures(runs []protocol.Result) {
	failed := slices.DeleteFunc(slices.Clone(runs), func(r protocol.Result) bool { return !r.HasFailed() })
	if len(failed) > 0 {
		first := failed[0]
		say(d.Out, "%s failed in both. The first is seed %s of %s: %s\n", human.Plural(len(failed), "seed"), first.Name(), first.Test, first.Message)
	}
}

// build builds the test, for each side that needs a binary of its own.
func (d *doubleRun) build() error {
	for i := range d.sides {
		s := &d.sides[i]
		s.Env, s.Conditions = conditions[i], strings.Join(conditions[i], " ")
		if i == 1 && !d.options.race {
			s.Binary = d.sides[0].Binary
			return nil
		}
		s.Binary = filepath.Join(d.temp, fmt.Sprintf("%d.test.exe", i)) // Windows wants the extension
		args := append([]string{"test", "-c", "-o", s.Binary}, d.options.flags...)
		if i == 1 {
			args = append(args, "-race")
			s.Conditions += " -race"
		}
		run := exec.CommandContext(d.context(), "go", append(args, d.pkg)...)
		run.Stdout, run.Stderr = d.Err, d.Err
		if err := run.Run(); err != nil {
			return fmt.Errorf("the test cannot be built: %w", err)
		}
		if _, err := os.Stat(s.Binary); err != nil {
			return fmt.Errorf("package %s has no tests", d.pkg)
		}
	}
	return nil
}

// tryOne runs one seed on each side that has a binary of its own, as usual. That shows
// whether the test works, and builds what it builds itself, for which conditions are bad.
func (d *doubleRun) tryOne() error {
	for i := range d.sides {
		if i == 1 && !d.options.race {
			return nil
		}
		results := filepath.Join(d.temp, fmt.Sprintf("try%d.jsonl", i))
		run := exec.CommandContext(d.context(), d.sides[i].Binary, "-test.run="+d.options.run, "-test.timeout=0", "-test.v")
		run.Dir = d.dir
		run.Env = append(d.env(), "FAULTLINE_SEEDS=1", "FAULTLINE_RESULTS="+results)
		out, err := run.CombinedOutput()
		_, missing := os.Stat(results)
		if missing != nil && err == nil {
			err = errors.New("no test of --run " + d.options.run + " has run a seed")
		}
		if err != nil {
			_, _ = d.Err.Write(out)
			if missing == nil {
				return fmt.Errorf("a test fails with its first seed, see above; fix that first, or choose other tests with --run (%s: %w)", d.sides[i].Conditions, err)
			}
			return fmt.Errorf("the first seed does not run with %s: %w", d.sides[i].Conditions, err)
		}
	}
	return nil
}

// env is what all processes have in common. A slow machine must not make a difference.
func (d *doubleRun) env() []string {
	env := slices.DeleteFunc(withoutSeeds(os.Environ()), func(e string) bool {
		return strings.HasPrefix(e, "FAULTLINE_SHARD=") || strings.HasPrefix(e, "FAULTLINE_COVERAGE=") || strings.HasPrefix(e, "FAULTLINE_TRACE=")
	})
	return append(env, "FAULTLINE_CHECK_DETERMINISM=0", "FAULTLINE_SHRINK=off", "FAULTLINE_ARTIFACTS=off", "FAULTLINE_TIMEOUT=1h", "FAULTLINE_PARALLEL=1", "FAULTLINE_KEEP_GOING=1")
}

// compare runs both sides once. name is that of a directory for what they leave.
func (d *doubleRun) compare(name, tests string, env []string, progress func(int)) (*twice.Outcome, error) {
	temp := filepath.Join(d.temp, name)
	if err := os.Mkdir(temp, 0o700); err != nil {
		return nil, err
	}
	sides := d.sides
	for i := range sides {
		sides[i].Args = []string{"-test.run=" + tests, "-test.timeout=0"}
		if name != "seeds" {
			sides[i].Env = append(slices.Clone(sides[i].Env), "FAULTLINE_TRACE=full", "FAULTLINE_ARTIFACTS="+filepath.Join(temp, sideNames()[i]))
		}
	}
	return twice.Compare(d.context(), sides, d.dir, append(d.env(), env...), temp, progress)
}

// before is how many seeds are run before one that differs only after others.
const before = 50

// explain runs the seed that differs again, with full traces, and tells what differs first.
func (d *doubleRun) explain(out *twice.Outcome) error {
	at := out.Differ[0]
	if at.Hash == out.Differ[1].Hash {
		return d.explainResults(out.Differ)
	}
	say(d.Out, "The traces of seed %s of %s differ, after %s whose traces are the same.\nA: %s\nB: %s\n\n",
		at.Name(), at.Test, human.Plural(len(out.Same), "seed"), d.sides[0].Conditions, d.sides[1].Conditions)
	var seeds []string
	for _, r := range out.Same {
		if r.Test == at.Test {
			seeds = append(seeds, r.Name())
		}
	}
	seeds = append(seeds, at.Name())
	for _, n := range []int{1, 1 + before} {
		list := seeds[max(len(seeds)-n, 0):]
		name := fmt.Sprintf("last%d", n)
		again, err := d.compare(name, testpattern.Exact(at.Test), []string{"FAULTLINE_SEED_LIST=" + strings.Join(list, ",")}, func(int) {})
		if err != nil {
			return err
		}
		if again.Differ == nil {
			continue
		}
		if len(list) > 1 {
			say(d.Out, "They differ only if other seeds run before in the same process: something outlives a run, such as a package variable.\n")
		}
		a, b, err := d.artifacts(filepath.Join(d.temp, name), again.Differ[0].Name())
		if err != nil {
			return err
		}
		d.keep = true
		say(d.Out, "faultline diff %s %s\n\n", human.ShellQuote(a), human.ShellQuote(b))
		return d.diff(a, b, diffOptions{Options: diff.Options{Before: 5, After: 20}})
	}
	return answerNo{fmt.Errorf("the traces of seed %s are the same when it runs alone, and after the %d seeds before it: what differs is rare, or comes from long before", at.Name(), before)}
}

// explainResults tells about a seed with one trace and two results, as when only the race
// detector finds something.
func (d *doubleRun) explainResults(runs *[2]protocol.Result) error {
	at := runs[0]
	say(d.Out, "The traces of seed %s of %s are the same, and its results differ.\n", at.Name(), at.Test)
	for i, r := range runs {
		result := r.Result
		if r.HasFailed() {
			result += ": " + r.Message
		}
		say(d.Out, "%s: %s: %s\n", sideNames()[i], d.sides[i].Conditions, result)
	}
	race := ""
	if d.options.race {
		race = "-race "
	}
	return answerNo{fmt.Errorf("to see why, run: %s FAULTLINE_SEED=%s go test %s-count=1 -run %s %s",
		strings.Join(conditions[1], " "), at.Name(), race, human.ShellQuote(testpattern.Exact(at.Test)), human.ShellQuote(d.pkg))}
}

// artifacts returns the artifacts that both sides have left of a seed.
func (d *doubleRun) artifacts(dir, seed string) (a, b string, err error) {
	var found [2]string
	for i, side := range sideNames() {
		root, err := os.OpenRoot(filepath.Join(dir, side))
		if err != nil {
			return "", "", err
		}
		entries, err := shelf.Find(root)
		if err = errors.Join(err, root.Close()); err != nil {
			return "", "", err
		}
		at := slices.IndexFunc(entries, func(e shelf.Entry) bool { return e.Report != nil && e.Report.Named().String() == seed })
		if at < 0 {
			return "", "", fmt.Errorf("%s has no artifact of seed %s", root.Name(), artifact.Visible(seed))
		}
		found[i] = filepath.Join(root.Name(), entries[at].Path)
	}
	return found[0], found[1], nil
}

// say prints a text. Where nobody reads it, the exit code still answers.
func say(w io.Writer, format string, args ...any) { _, _ = fmt.Fprintf(w, format, args...) }
