package twice

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/cmd-faultline/internal/testproc"
	"github.com/hmdsefi/faultline/human"
)

// Side is one of the two processes.
type Side struct {
	Binary     string   // made by go test -c
	Args       []string // of the binary
	Env        []string // in addition to what both have
	Conditions string   // what is special about it, in words

	results *tail
	output  string // path of what it prints
	err     error  // how the process has ended
}

// Run is a line of the file that FAULTLINE_RESULTS names.
type Run struct {
	Test    string // its full name
	Seed    string // 0x and sixteen hexadecimal digits
	Guided  string // of a guided run, such as a pin can be: all of its name
	Result  string // pass or fail
	Message string // of a failure
	Hash    string // of the trace
	Event   uint64 // number of the last event, or of the failure
}

// Name returns the run as FAULTLINE_SEED takes it.
func (r *Run) Name() string { return cmp.Or(r.Guided, r.Seed) }

// Outcome says how far the runs of both sides are the same.
type Outcome struct {
	Same   []Run   // from the start
	Differ *[2]Run // the first that are not; nil for none
}

// Compare runs both sides in the directory dir, in the environment env, until their runs
// differ or both have ended. What they print is in a.txt and b.txt in temp then. It calls
// progress from time to time with how many runs are the same.
func Compare(ctx context.Context, sides [2]Side, dir string, env []string, temp string, progress func(same int)) (*Outcome, error) {
	ctx, stop := context.WithCancel(ctx)
	running := 0
	ended := make(chan struct{}, len(sides))
	defer func() {
		stop()
		for ; running > 0; running-- {
			<-ended
		}
	}()
	for i := range sides {
		run, err := sides[i].start(ctx, dir, env, filepath.Join(temp, string("ab"[i])))
		if err != nil {
			return nil, err
		}
		defer func() { _ = sides[i].results.file.Close() }()
		running++
		go func() {
			sides[i].err = run.Wait()
			ended <- struct{}{}
		}()
	}
	out := &Outcome{}
	tick := time.NewTicker(200 * time.Millisecond)
	defer tick.Stop()
	for running > 0 && out.Differ == nil {
		select {
		case <-ended:
			running--
		case <-tick.C:
		}
		if err := out.compare(&sides); err != nil {
			return nil, err
		}
		progress(len(out.Same))
	}
	if out.Differ != nil {
		return out, nil
	}
	if ctx.Err() != nil {
		return nil, fmt.Errorf("interrupted; the traces of %d seeds were the same until then", len(out.Same))
	}
	return out, out.checkEnds(&sides)
}

// start starts the process. name begins the names of its files.
func (s *Side) start(ctx context.Context, dir string, env []string, name string) (run *exec.Cmd, err error) {
	if s.results, err = newTail(name + ".jsonl"); err != nil {
		return nil, err
	}
	s.output = name + ".txt"
	text, err := os.Create(s.output)
	if err != nil {
		return nil, err
	}
	run = exec.CommandContext(ctx, s.Binary, s.Args...)
	run.Dir, run.Stdout, run.Stderr, run.WaitDelay = dir, text, text, 5*time.Second
	run.Env = append(append(env[:len(env):len(env)], s.Env...), "FAULTLINE_RESULTS="+name+".jsonl")
	return run, errors.Join(run.Start(), text.Close())
}

// compare goes on where the last call has ended.
func (o *Outcome) compare(sides *[2]Side) error {
	if err := errors.Join(sides[0].results.read(), sides[1].results.read()); err != nil {
		return err
	}
	a, b := sides[0].results.lines, sides[1].results.lines
	for i := len(o.Same); i < min(len(a), len(b)); i++ {
		var runs [2]Run
		for k, line := range []string{a[i], b[i]} {
			if err := json.Unmarshal([]byte(line), &runs[k]); err != nil {
				return fmt.Errorf("the results of %s, line %d: %w", sides[k].Conditions, i+1, err)
			}
		}
		if runs[0] != runs[1] {
			o.Differ = &runs
			return nil
		}
		o.Same = append(o.Same, runs[0])
	}
	return nil
}

// checkEnds returns an error if the processes have not ended in the same way, or have not run all
// seeds.
func (o *Outcome) checkEnds(sides *[2]Side) error {
	for i := range sides {
		s, other := &sides[i], &sides[1-i]
		var exit *exec.ExitError
		if s.err != nil && (other.err == nil || !errors.As(s.err, &exit)) {
			return fmt.Errorf("only the process with %s has ended with: %w, after %d seeds; the other one has run %d\n%s", s.Conditions, s.err, len(s.results.lines), len(other.results.lines), s.printed())
		}
		if exit == nil {
			continue
		}
		if how := testproc.Crash(exit.ProcessState, s.printed()); how != "" {
			return fmt.Errorf("after %s, the process with %s %s\n%s", human.Plural(len(s.results.lines), "seed"), s.Conditions, how, s.printed())
		}
	}
	a, b := &sides[0], &sides[1]
	if len(a.results.lines) != len(b.results.lines) {
		return fmt.Errorf("the process with %s has run %d seeds, and the one with %s %d", a.Conditions, len(a.results.lines), b.Conditions, len(b.results.lines))
	}
	if len(o.Same) == 0 {
		return fmt.Errorf("no test has run a seed\n%s", a.printed())
	}
	return nil
}

// printed returns the end of what the process has printed.
func (s *Side) printed() string {
	var end testproc.Output
	if f, err := os.Open(s.output); err == nil {
		_, _ = io.Copy(&end, f)
		_ = f.Close()
	}
	return strings.TrimSpace(end.String())
}
