package sweep

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/cmd-faultline/internal/testproc"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/testpattern"
	"github.com/hmdsefi/faultline/simgo/testbinary"
)

// process is a test process that has ended.
type process struct {
	lines     []protocol.Result
	coverage  []artifact.Coverage
	output    string // the end of what it printed
	lastWords string // the same up to a crash
	crashed   string // see crash
	searched  []protocol.SearchAccount
	cutShort  []string // the tests with a [protocol.RunCutShort]
	checked   []string // the tests with a [protocol.RunChecked]
	state     *os.ProcessState
}

// run runs a test in a process of its own. vars say what to run. An error means that there is
// nothing to judge. The results of subtests are dropped, since each of them is a test of its own.
func run(ctx context.Context, b *Binary, test string, vars ...string) (*process, error) {
	p, err := runWatched(ctx, b, testpattern.Exact(test), nil, vars...)
	if p != nil {
		p.lines = slices.DeleteFunc(p.lines, func(l protocol.Result) bool { return l.Test != test })
		p.coverage = slices.DeleteFunc(p.coverage, func(c artifact.Coverage) bool { return c.Test != test })
		p.searched = slices.DeleteFunc(p.searched, func(s protocol.SearchAccount) bool { return s.Test != test })
	}
	return p, err
}

// runWatched runs the tests of a pattern, and lets a watch follow the process, unless that is nil.
func runWatched(ctx context.Context, b *Binary, pattern string, w *watch, vars ...string) (*process, error) {
	// A binary that was just written is busy while a process that has inherited its descriptor is between fork and exec.
	for wait := time.Millisecond; ; wait *= 2 {
		p, err := runProcess(ctx, b, pattern, w, vars...)
		if !errors.Is(err, syscall.ETXTBSY) || wait > 10*time.Second {
			return p, err
		}
		time.Sleep(wait)
	}
}

// runProcess is one attempt of [runWatched].
func runProcess(ctx context.Context, b *Binary, pattern string, w *watch, vars ...string) (*process, error) {
	dir, err := tempDir()
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	results, coverage := filepath.Join(dir, "results.jsonl"), filepath.Join(dir, "coverage.jsonl")
	cmd := exec.CommandContext(ctx, b.File, "-test.run="+pattern, "-test.count=1", "-test.timeout=0", "-test.paniconexit0")
	cmd.Dir = b.Dir
	cmd.Env = append(environment(), "FAULTLINE_RESULTS="+results, "FAULTLINE_COVERAGE="+coverage, "FAULTLINE_PARALLEL=1", protocol.ExcludeNested(dir), protocol.WantNotices, testbinary.RepeatRaces())
	if b.cache != "" {
		cmd.Env = append(cmd.Env, testbinary.CacheVariable+"="+b.cache)
	}
	if b.linux != "" {
		cmd.Env = append(cmd.Env, testbinary.BinaryVariable+"="+b.linux)
	}
	cmd.Env = append(cmd.Env, vars...)
	cmd.WaitDelay = 5 * time.Second // for processes that it leaves behind
	out := &testproc.Output{}
	cmd.Stdout, cmd.Stderr = out, out
	if w != nil {
		cmd.Args = append(cmd.Args, "-test.v=test2json")
		out.Follow(w.hear)
	}
	if err := testbinary.Run(cmd); cmd.ProcessState == nil {
		if ctx.Err() != nil {
			return &process{}, nil
		}
		return nil, fmt.Errorf("the tests of %s cannot be started: %w", b.Package, err)
	}
	p := &process{output: out.String(), lastWords: out.LastWords(), crashed: out.Crash(cmd.ProcessState), state: cmd.ProcessState}
	if p.lines, _, err = protocol.ReadLines[protocol.Result](results, 0); err != nil {
		return nil, err
	}
	if f, err := os.Open(coverage); err == nil {
		p.coverage, _ = artifact.ReadCoverage(f, coverage) // a process that was killed has not written it all
		_ = f.Close()
	}
	for _, body := range out.Notices(protocol.SearchEnded) {
		var s protocol.SearchAccount
		if json.Unmarshal([]byte(body), &s) == nil { // a process that was killed may have written only a part
			p.searched = append(p.searched, s)
		}
	}
	p.cutShort, p.checked = out.Notices(protocol.RunCutShort), out.Notices(protocol.RunChecked)
	if cause, full := out.Notice(protocol.DiskFull); full {
		return p, fullDiskError(cause)
	}
	return p, nil
}

// crash says how the process ended if it was not the test's decision; otherwise it returns "".
func (p *process) crash() string { return p.crashed }
