package cli

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/testoutput"
	"github.com/hmdsefi/faultline/internal/testpattern"
)

const resultsVariable = "FAULTLINE_RESULTS"

// witness tells whether a command has made a run of a test: go test says ok as
// well when the test skips itself.
type witness struct {
	test      string
	run       string // name of the run
	file      string // where the test appends a line for each run
	before    int64  // size of file when the command was started
	temporary bool
}

// watch makes a command leave word of what it runs. What the user wants to be
// told in FAULTLINE_RESULTS still gets there.
func watch(run *exec.Cmd, r *artifact.Report, of artifact.Run) (*witness, error) {
	w := &witness{test: r.Test, run: of.String(), file: strings.TrimSpace(os.Getenv(resultsVariable))}
	if w.file != "" {
		if !filepath.IsAbs(w.file) {
			w.file = filepath.Join(run.Dir, w.file)
		}
		if info, err := os.Stat(w.file); err == nil {
			w.before = info.Size()
		}
		return w, nil
	}
	f, err := os.CreateTemp("", "faultline-results-*.jsonl")
	if err != nil {
		return nil, err
	}
	w.file, w.temporary = f.Name(), true
	run.Env = append(run.Environ(), resultsVariable+"="+w.file)
	return w, f.Close()
}

func (w *witness) close() {
	if w.temporary {
		_ = os.Remove(w.file)
	}
}

// saw reports whether the command has made the run.
func (w *witness) saw() (bool, error) {
	results, _, err := protocol.ReadLines[protocol.Result](w.file, w.before)
	return slices.ContainsFunc(results, func(r protocol.Result) bool { return r.Test == w.test && r.Name() == w.run }), err
}

// nothingRun is the error of a command that has ended well and has run no seed;
// otherwise is what it says if the test gives no reason.
// The test's reason to skip itself is printed with -v only, so that the command
// is run once more, which is quick.
func (s *session) nothingRun(run *exec.Cmd, test, otherwise string) error {
	again := exec.CommandContext(s.context(), run.Args[0], run.Args[1:]...)
	again.WaitDelay, again.Dir = run.WaitDelay, run.Dir
	flags, _ := exec.CommandContext(s.context(), "go", "env", "GOFLAGS").Output()
	again.Env = append(run.Environ(), strings.TrimSpace("GOFLAGS="+strings.TrimSpace(string(flags))+" -v"))
	var lines []testoutput.Line
	out := &testoutput.Reader{Take: func(l testoutput.Line) { lines = append(lines, l) }}
	again.Stdout, again.Stderr = out, out
	_ = again.Run() // what it says counts
	if reason, ok := skipReason(lines, test); ok {
		return fmt.Errorf("nothing was run: the test was skipped: %s", artifact.Visible(reason))
	}
	if slices.ContainsFunc(lines, func(l testoutput.Line) bool { return strings.TrimSpace(l.Text) == testoutput.NoTests }) {
		return fmt.Errorf("nothing was run: there is no test %s any more", test)
	}
	return errors.New("nothing was run: " + otherwise)
}

// skipReason finds in the output of go test -v why a test, or one above or
// below it, has skipped itself.
func skipReason(lines []testoutput.Line, test string) (string, bool) {
	var said []string // by the test that ran last
	for _, l := range lines {
		related := testpattern.Contains(test, l.Test) || testpattern.Contains(l.Test, test)
		switch text := strings.TrimSpace(l.Text); {
		case l.Result == testoutput.Skip && related:
			return cmp.Or(strings.Join(said, " "), "it gives no reason"), true
		case l.Kind == testoutput.Start, l.Kind == testoutput.Switch:
			said = nil
		case l.Kind == testoutput.Text && text != "":
			said = append(said, text)
		}
	}
	return "", false
}
