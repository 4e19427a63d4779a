package sweep

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/cmd-faultline/internal/testproc"
	"github.com/hmdsefi/faultline/internal/nested"
	"github.com/hmdsefi/faultline/simgo/testbinary"
)

// process is a test process that has ended.
type process struct {
	lines    []resultLine
	coverage []artifact.Coverage
	output   string // the end of what it printed
	state    *os.ProcessState
}

// resultLine is what a line of a FAULTLINE_RESULTS file says about a seed.
type resultLine struct {
	Package string `json:"package"`
	Test    string `json:"test"`
	Seed    string `json:"seed"`
	Result  string `json:"result"`
	Kind    string `json:"kind"`
	Check   string `json:"check"`
	Site    string `json:"site"`
	Message string `json:"message"`
	TimeNs  int64  `json:"time_ns"`
}

// run runs a test in a process of its own. vars say what to run. An error means that there is
// nothing to judge. The results of subtests are dropped, since each of them is a test of its own.
func run(ctx context.Context, b *Binary, test string, vars ...string) (*process, error) {
	p, err := runWatched(ctx, b, testproc.Pattern(test), nil, vars...)
	if p != nil {
		p.lines = slices.DeleteFunc(p.lines, func(l resultLine) bool { return l.Test != test })
		p.coverage = slices.DeleteFunc(p.coverage, func(c artifact.Coverage) bool { return c.Test != test })
	}
	return p, err
}

// runWatched runs the tests of a pattern, and lets a watch follow the process, unless that is nil.
func runWatched(ctx context.Context, b *Binary, pattern string, w *watch, vars ...string) (*process, error) {
	dir, err := tempDir()
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	results, coverage := filepath.Join(dir, "results.jsonl"), filepath.Join(dir, "coverage.jsonl")
	cmd := exec.CommandContext(ctx, b.File, "-test.run="+pattern, "-test.count=1", "-test.timeout=0", "-test.paniconexit0")
	cmd.Dir = b.Dir
	cmd.Env = append(environment(), "FAULTLINE_RESULTS="+results, "FAULTLINE_COVERAGE="+coverage, "FAULTLINE_PARALLEL=1", nested.Exclude(dir), testbinary.RepeatRaces())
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
		w.out = out
		cmd.Stdout, cmd.Stderr = w, w
	}
	if err := testbinary.Run(cmd); cmd.ProcessState == nil {
		if ctx.Err() != nil {
			return &process{}, nil
		}
		return nil, fmt.Errorf("the tests of %s cannot be started: %w", b.Package, err)
	}
	p := &process{output: out.String(), state: cmd.ProcessState}
	if p.lines, err = readResults(results); err != nil {
		return nil, err
	}
	if f, err := os.Open(coverage); err == nil {
		p.coverage, _ = artifact.ReadCoverage(f, coverage) // a process that was killed has not written it all
		_ = f.Close()
	}
	if line := fullDisk.FindString(p.output); line != "" {
		return p, fullDiskError(strings.TrimSpace(line))
	}
	return p, nil
}

// readResults reads the whole lines of a results file. The last one can be cut off.
func readResults(path string) ([]resultLine, error) {
	data, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	var list []resultLine
	for line := range bytes.Lines(data) {
		if !bytes.HasSuffix(line, []byte("\n")) {
			break
		}
		var l resultLine
		if err := json.Unmarshal(line, &l); err != nil {
			return nil, fmt.Errorf("a test process has written a line that is no result: %w", err)
		}
		list = append(list, l)
	}
	return list, nil
}

// crash says how the process ended if it was not the test's decision; otherwise it returns "".
func (p *process) crash() string { return testproc.Crash(p.state, p.output) }
