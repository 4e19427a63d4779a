package mutate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/cmd-faultline/internal/findings"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/simgo/testbinary"
)

// Options say what to mutate, and which tests to judge.
type Options struct {
	Dir     string   // the working directory, as an absolute path
	Package string   // of the tests
	Run     string   // selects tests as go test -run does; empty for all
	Targets []string // patterns of the packages to mutate; empty for the user's own packages that the tests use
	Flags   []string // of go test, as -name or -name=value

	// These fields select the mutants to judge. Each may be zero.
	Since  string         // a git revision
	Only   *regexp.Regexp // matches a file or a function, or all of an ID or of a position
	Sample int

	Parallel int       // how many processes run at once; at least 1
	Out      string    // the directory of the reports; empty for one below the default root of artifacts
	Log      io.Writer // gets the progress
}

// listFlags returns the flags with which go list sees the files of the build.
func (o *Options) listFlags() []string {
	tags := testbinary.AssertionsTag
	var flags []string
	for _, flag := range slices.Concat(strings.Fields(os.Getenv("GOFLAGS")), o.Flags) {
		switch name, value, _ := strings.Cut(strings.TrimLeft(flag, "-"), "="); name {
		case "tags":
			tags = strings.ReplaceAll(value, " ", ",") + "," + testbinary.AssertionsTag
		case "mod", "race":
			flags = append(flags, flag)
		}
	}
	return append(flags, "-tags="+tags)
}

// check refuses what would make the verdicts wrong.
func (o *Options) check() error {
	if testbinary.UsesLauncher() {
		return errors.New("mutate does not start tests through a launcher; run it on Linux, such as in a container or in CI")
	}
	for _, name := range []string{"FAULTLINE_FOR", "FAULTLINE_EXPLORE"} {
		if os.Getenv(name) != "" {
			return fmt.Errorf("%s makes other runs each time, so they cannot be compared; set FAULTLINE_BUDGET or FAULTLINE_BASE_SEED instead", name)
		}
	}
	for _, flag := range o.Flags {
		if name := strings.TrimLeft(flag, "-"); strings.HasPrefix(name, "overlay") || strings.HasPrefix(name, "modfile") || strings.HasPrefix(name, "cover") {
			return fmt.Errorf("mutate rewrites the source itself, so it cannot build with %s; leave that flag out", flag)
		}
	}
	return nil
}

// saying keeps the lines of several goroutines apart.
var saying sync.Mutex

func (o *Options) say(format string, args ...any) {
	saying.Lock()
	defer saying.Unlock()
	_, _ = fmt.Fprintf(o.Log, "faultline: "+format+"\n", args...)
}

// Run judges the mutants, and writes the page and the JSON file. If the context ends after the first verdicts, the
// report has those, and the error is that of the context.
func Run(ctx context.Context, o Options) (*Report, error) {
	if err := o.check(); err != nil {
		return nil, err
	}
	p, err := load(ctx, &o)
	if err != nil {
		return nil, err
	}
	r := &Report{options: o}
	if r.Mutants, err = p.choose(ctx, &o); err != nil {
		return nil, err
	}
	if r.Dir, err = p.makeOut(&o); err != nil {
		return nil, err
	}
	if len(r.Mutants) == 0 {
		return r, r.write()
	}
	b, err := p.newBinary(ctx, &o)
	if err != nil {
		return nil, err
	}
	defer b.remove()
	j := &judge{binary: b, pkg: p.test.ImportPath, out: r.Dir}
	if err := j.prepare(ctx, &o); err != nil {
		return nil, err
	}
	if err := r.noteReach(p, j); err != nil {
		return nil, err
	}
	key, err := j.key(p.test.Module.Dir)
	if err != nil {
		return nil, err
	}
	journal, err := openJournal(r.Dir, key)
	if err != nil {
		return nil, err
	}
	err = j.tryAll(ctx, r, journal)
	return r, cmp.Or(r.write(), ctx.Err(), err)
}

// Test runs the tests with one mutant, as go test -v would. If they fail, the error is an [exec.ExitError].
func Test(ctx context.Context, o Options, id string, out io.Writer) error {
	if err := o.check(); err != nil {
		return err
	}
	p, err := load(ctx, &o)
	if err != nil {
		return err
	}
	all := p.mutants()
	i := slices.IndexFunc(all, func(m *Mutant) bool { return m.ID == id })
	if i < 0 {
		return fmt.Errorf("there is no mutant %q; give the --target of its report, or run mutate again if its line has changed", id)
	}
	b, err := p.newBinary(ctx, &o)
	if err != nil {
		return err
	}
	defer b.remove()
	o.say("%s: %s", human.Visible(all[i].Position()), human.Visible(all[i].Description()))
	cmd := exec.CommandContext(ctx, b.path, "-test.run="+o.Run, "-test.v")
	cmd.Dir, cmd.Stdout, cmd.Stderr = b.dir, out, out
	cmd.Env = append(cmd.Environ(), switchSetting(all[i]), protocol.MutantEnvironment(p.flagsFor(all[i], &o)))
	return testbinary.Run(cmd)
}

// flagsFor returns the flags that select a mutant in any directory of the module.
func (p *project) flagsFor(m *Mutant, o *Options) []string {
	flags := []string{"--mutant=" + m.ID}
	if len(o.Targets) > 0 {
		flags = append(flags, "--target="+m.File.pkg.ImportPath)
	}
	return flags
}

func (p *project) mutants() (all []*Mutant) {
	for _, f := range p.files {
		all = append(all, f.mutants...)
	}
	return all
}

// choose returns the mutants to judge, in the order of the source.
func (p *project) choose(ctx context.Context, o *Options) (chosen []*Mutant, err error) {
	for _, f := range p.files {
		mutants := slices.Clone(f.mutants)
		if o.Since != "" && len(mutants) > 0 {
			if mutants, err = touchedSince(ctx, f, o.Since); err != nil {
				return nil, err
			}
		}
		slices.SortStableFunc(mutants, func(a, b *Mutant) int { return a.Start.Offset - b.Start.Offset })
		chosen = append(chosen, mutants...)
	}
	if o.Only != nil {
		chosen = matching(chosen, o.Only)
		if len(chosen) == 0 && o.Since == "" {
			return nil, fmt.Errorf("--only %s matches no mutant; give a file, a function, FILE:LINE or an ID", o.Only)
		}
	}
	if o.Sample > 0 && o.Sample < len(chosen) {
		firstLeftOut := shuffled(chosen)[o.Sample].ID
		chosen = slices.DeleteFunc(chosen, func(m *Mutant) bool { return m.ID >= firstLeftOut })
	}
	if len(chosen) == 0 && o.Since == "" {
		return nil, errors.New("the packages have nothing to mutate outside of their test files; name other packages with --target")
	}
	return chosen, nil
}

// matching returns the mutants whose file or function has a match. An ID, and a position such as raft.go:17, must match as a whole.
func matching(mutants []*Mutant, only *regexp.Regexp) []*Mutant {
	only = regexp.MustCompile(only.String()) // Longest would change the caller's
	only.Longest()
	isWhole := func(text string) bool { return only.FindString(text) == text }
	return slices.DeleteFunc(mutants, func(m *Mutant) bool {
		names := []string{m.ID, m.Position(), path.Base(m.Position())}
		return !only.MatchString(m.File.Name) && !only.MatchString(m.Function.Name) && !slices.ContainsFunc(names, isWhole)
	})
}

// shuffled returns mutants in an order that is random, but always the same. Each beginning of it is a fair sample.
func shuffled(mutants []*Mutant) []*Mutant {
	return slices.SortedFunc(slices.Values(mutants), func(a, b *Mutant) int { return strings.Compare(a.ID, b.ID) })
}

// makeOut makes the directory of the reports, and returns its absolute path.
func (p *project) makeOut(o *Options) (string, error) {
	dir := o.Out
	if dir == "" {
		if err := artifact.MakeRoot(artifact.DefaultRoot()); err != nil {
			return "", err
		}
		dir = filepath.Join(artifact.DefaultRoot(), "mutants", filepath.FromSlash(p.test.ImportPath))
	} else if !filepath.IsAbs(dir) {
		dir = filepath.Join(o.Dir, dir)
	}
	return dir, os.MkdirAll(dir, 0o755)
}

func (p *project) newBinary(ctx context.Context, o *Options) (b *binary, err error) {
	b = &binary{dir: p.test.Dir}
	if b.temp, err = os.MkdirTemp("", "mutants-"); err != nil {
		return nil, err
	}
	o.say("building %s with %s", p.test.ImportPath, human.Plural(len(p.mutants()), "mutant"))
	if b.path, err = p.build(ctx, o, b.temp); err != nil {
		b.remove()
		return nil, err
	}
	return b, nil
}

func (b *binary) remove() { _ = os.RemoveAll(b.temp) }

// prepare records the tests, and collects the failures that are known.
func (j *judge) prepare(ctx context.Context, o *Options) error {
	names, err := j.binary.testsOf(ctx, o.Run)
	if err != nil {
		return err
	}
	o.say("running %s without a mutant", human.Plural(len(names), "test"))
	j.tests = make([]*reference, len(names))
	err = inParallel(ctx, o.Parallel, names, func(ctx context.Context, i int, name string) (err error) {
		j.tests[i], err = j.binary.record(ctx, o, j.pkg, name)
		return err
	})
	if err != nil {
		return err
	}
	if j.tests = slices.DeleteFunc(j.tests, func(r *reference) bool { return r == nil }); len(j.tests) == 0 {
		return fmt.Errorf("no selected test of %s runs a system; name a test that calls faultline.Run or scenario.Run, and is not skipped", j.pkg)
	}
	for _, test := range j.tests {
		j.known = append(j.known, test.known...)
	}
	swept, err := sweptFailures(filepath.Join(o.Dir, findings.DefaultFile))
	j.known = append(j.known, swept...)
	return err
}

// sweptFailures returns the failures that faultline sweep has found, and has not seen fixed.
func sweptFailures(path string) (known []findings.Signature, err error) {
	if _, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	file, err := findings.Open(path)
	if err != nil {
		return nil, err
	}
	all, err := file.Findings()
	for _, f := range all {
		if f.State != findings.Gone {
			known = append(known, f.Signature)
		}
	}
	return known, errors.Join(err, file.Close())
}
