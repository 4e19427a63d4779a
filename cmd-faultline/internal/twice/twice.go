package twice

import (
	"context"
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
	"github.com/hmdsefi/faultline/internal/protocol"
)

// Side is one of the two processes.
type Side struct {
	Binary     string   // made by go test -c
	Args       []string // of the binary
	Env        []string // in addition to what both have
	Conditions string   // what is special about it, in words

	resultsFile string
	results     []protocol.Result
	read        int64  // bytes of that file
	output      string // path of what it prints
	err         error  // how the process has ended
}

// Outcome says how far the runs of both sides are the same.
type Outcome struct {
	Same   []protocol.Result   // from the start
	Differ *[2]protocol.Result // the first that are not; nil for none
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
	s.resultsFile, s.output = name+".jsonl", name+".txt"
	text, err := os.Create(s.output)
	if err != nil {
		return nil, err
	}
	run = exec.CommandContext(ctx, s.Binary, s.Args...)
	run.Dir, run.Stdout, run.Stderr, run.WaitDelay = dir, text, text, 5*time.Second
	run.Env = append(append(env[:len(env):len(env)], s.Env...), "FAULTLINE_RESULTS="+s.resultsFile, protocol.WantNotices)
	return run, errors.Join(run.Start(), text.Close())
}

// compare goes on where the last call has ended.
func (o *Outcome) compare(sides *[2]Side) error {
	for i := range sides {
		s := &sides[i]
		more, read, err := protocol.ReadLines[protocol.Result](s.resultsFile, s.read)
		if err != nil {
			return fmt.Errorf("the process with %s: %w", s.Conditions, err)
		}
		s.results, s.read = append(s.results, more...), read
	}
	a, b := sides[0].results, sides[1].results
	for i := len(o.Same); i < min(len(a), len(b)); i++ {
		runs := [2]protocol.Result{a[i], b[i]}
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
			return fmt.Errorf("only the process with %s has ended with: %w, after %d seeds; the other one has run %d\n%s", s.Conditions, s.err, len(s.results), len(other.results), s.printed())
		}
		if exit == nil {
			continue
		}
		if how := s.readOutput().Crash(exit.ProcessState); how != "" {
			return fmt.Errorf("after %s, the process with %s %s\n%s", human.Plural(len(s.results), "seed"), s.Conditions, how, s.printed())
		}
	}
	a, b := &sides[0], &sides[1]
	if len(a.results) != len(b.results) {
		return fmt.Errorf("the process with %s has run %d seeds, and the one with %s %d", a.Conditions, len(a.results), b.Conditions, len(b.results))
	}
	if len(o.Same) == 0 {
		return fmt.Errorf("no test has run a seed\n%s", a.printed())
	}
	return nil
}

// printed returns the end of what the process has printed.
func (s *Side) printed() string { return strings.TrimSpace(s.readOutput().String()) }

func (s *Side) readOutput() *testproc.Output {
	var out testproc.Output
	if f, err := os.Open(s.output); err == nil {
		_, _ = io.Copy(&out, f)
		_ = f.Close()
	}
	return &out
}
