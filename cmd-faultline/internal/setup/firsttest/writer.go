// Package firsttest writes the test of a deployment, gives it a module with the library, and tries it. It also
// upgrades the library of an existing test.
package firsttest

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/cmd-faultline/internal/setup/deployment"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/testoutput"
)

// TestFile is the name of the first test.
const TestFile = "faultline_test.go"

// ErrTestFails says that the test is written and needs an edit.
var ErrTestFails = errors.New("the first test does not run the application")

// Writer writes the test of a deployment, and the module that holds the test.
type Writer struct {
	*deployment.Deployment
	// BuildDir is a temporary directory for the test's binary. Leave it empty unless the library has the version of this
	// command, because each version needs its own simulated runtime.
	BuildDir string
	built    string // the source of the binary in BuildDir

	from     string    // the library: a version, the directory of a clone, or a git URL with an optional #revision
	progress io.Writer // gets what the go command says while it builds; may be nil

	inWorkspace bool // the test still needs its go.work
	hasCopied   bool // this run has made the copy of the library

	version string // of the library, once the test's module requires it
}

// NewWriter returns a writer that takes the library from a version, a clone or a git URL.
func NewWriter(d *deployment.Deployment, from string, progress io.Writer) *Writer {
	return &Writer{Deployment: d, from: from, progress: progress}
}

// Finish writes the first test, says what it runs, and tries it.
func (w *Writer) Finish() error {
	source, err := w.WriteTest()
	if err != nil {
		return err
	}
	if err := w.requireScenarios(); err != nil {
		return err
	}
	if err := w.Tidy(); err != nil {
		return err
	}
	if err := w.requireInApplication(); err != nil {
		return err
	}
	if err := w.KeepInGit(); err != nil {
		return err
	}
	if w.IsPlaceholder() {
		return w.reportPlaceholder()
	}
	if err := w.noteUpgrades(); err != nil {
		return err
	}
	w.NoteCommands()
	w.Note("wrote %s, in a module of its own; go test ./... does not include it, so add go test -C %s to your CI",
		w.FromRoot(filepath.Join(w.TestDir, TestFile)), w.FromRoot(w.TestDir))
	return w.try(source)
}

// reportPlaceholder says that the test has no program of the module. That is no failure for a library.
func (w *Writer) reportPlaceholder() error {
	if w.Mains == nil {
		w.Note("the module has no main package, so the test has a placeholder for a server that uses it")
		return nil
	}
	w.Note("found no server, so the test has a placeholder; to name one, remove %s and run faultline init -- ./cmd/NAME ARGUMENTS", w.FromRoot(w.TestDir))
	return ErrTestFails
}

// NoteCommands says what each command runs, and where the test differs from the deployment.
func (w *Writer) NoteCommands() {
	for _, c := range w.Commands {
		program := c.Dir
		if c.Main != nil {
			program = c.Main.ImportPath
		}
		w.Note("%s runs %s%s", c.Name, program, describeRole(c))
		w.noteLongerWaits(c)
		w.noteOtherPorts(c)
	}
}

// noteLongerWaits names the commands for which a command waits longer in the test than under docker compose.
func (w *Writer) noteLongerWaits(c *deployment.Command) {
	for _, first := range c.StartsWith {
		state := "is ready"
		if first.Job {
			state = "has ended"
		}
		w.Note("%s waits until %s %s, but the compose file only waits until it has started (service_started); "+
			"to test that race, remove StartAfter(%s.Nodes()...)", c.Name, first.Name, state, w.view().Variable(first))
	}
}

// noteOtherPorts names the ports of a server to which the test sends nothing.
func (w *Writer) noteOtherPorts(c *deployment.Command) {
	for _, p := range c.OtherPorts {
		host := c.Hosts()[0]
		name, address := fmt.Sprint(host, "-", p.Number), fmt.Sprint(host, ":", p.Number)
		line := fmt.Sprintf("addClient(w, %q, send, %q) with a function send for its protocol", name, address)
		if p.HTTP && w.view().UsesHTTP() {
			line = fmt.Sprintf("addClient(w, %q, get, %q)", name, "http://"+address+cmp.Or(cmp.Or(p.Paths...), "/PATH"))
		}
		w.Note("%s also listens on port %d, which gets no requests; add %s", c.Name, p.Number, line)
	}
}

// bookkeeping matches what the go command and a run say about themselves, and not about what went wrong.
var bookkeeping = regexp.MustCompile(`^\s*(FAIL\s|ok\s|exit status|seed:|artifact:)|faultline: (replayed|settings|1 run)`)

// readOutput returns what a test has said, and whether it was skipped.
func readOutput(output string) (said []string, skipped bool) {
	r := testoutput.Reader{Take: func(l testoutput.Line) {
		skipped = skipped || l.Result == testoutput.Skip
		if l.Kind == testoutput.Text && !bookkeeping.MatchString(l.Text) {
			said = append(said, strings.ReplaceAll(strings.TrimRight(l.Text, "\r\n"), "\t", "  "))
		}
	}}
	_, _ = r.Write([]byte(output)) // it never fails
	r.Flush()
	return said, skipped
}

// try runs the test without faults. If the application does not run, try shows why and what to do.
func (w *Writer) try(source string) error {
	schedule := filepath.Join(w.TestDir, "no-faults.json")
	noFaults := fault.Schedule{Seed: 1, Duration: 20 * time.Second, Quiet: 10 * time.Second, Revision: fault.Revision}
	if err := w.Create(schedule, noFaults.Encode()); err != nil {
		return err
	}
	output, passed, err := w.RunTest(source, "FAULTLINE_SCHEDULE="+schedule)
	if err := cmp.Or(err, os.Remove(schedule)); err != nil {
		return err
	}
	said, skipped := readOutput(output)
	if passed && !skipped {
		if w.Problems == nil {
			w.Note("the test passes without faults")
		}
		return w.reportProblems()
	}
	w.Note("the test does not pass without faults:")
	for _, line := range said {
		if !strings.Contains(line, schedule) {
			w.Say(line)
		}
	}
	for _, c := range w.Commands {
		before, _, _ := strings.Cut(source, fmt.Sprintf("%q, %q", c.Name, c.Dir))
		if !c.LacksService && (len(w.Commands) == 1 || c.Unseen) {
			w.Note("edit %s:%d to give %s the arguments, variables and files that it needs", w.FromRoot(filepath.Join(w.TestDir, TestFile)), 1+strings.Count(before, "\n"), c.Name)
			w.suggestCommandLine(c)
		}
	}
	return cmp.Or(w.reportProblems(), ErrTestFails)
}

// suggestCommandLine says how to start over with the settings of the only program. Unlike an edit, that lets the survey
// see the program at work.
func (w *Writer) suggestCommandLine(c *deployment.Command) {
	if len(w.Commands) > 1 || !c.Guessed || c.Main == nil {
		return
	}
	pkg := strings.TrimSuffix("./"+w.FromRoot(c.Main.Dir), "/.")
	w.Note("or remove %s and run faultline init -- NAME=VALUE %s ARGUMENTS, which also finds its port and its database",
		w.FromRoot(w.TestDir), pkg)
}

// reportProblems says what keeps the test from running the whole application.
func (w *Writer) reportProblems() error {
	for _, problem := range w.Problems {
		w.Note("%s", problem)
	}
	if w.Problems != nil {
		return ErrTestFails
	}
	return nil
}

// describeRole says what a command is, and what the test's client does with it.
func describeRole(c *deployment.Command) string {
	switch {
	case c.Job:
		return " as a job"
	case c.Unseen:
		return fmt.Sprintf("; it has not been seen to listen, so port %d is a guess", c.Port)
	case !c.HasClient():
		return ", without a client"
	case !c.HTTP:
		return fmt.Sprintf("; its client connects to port %d", c.Port)
	case c.Paths == nil:
		return fmt.Sprintf("; no known path on port %d succeeds over plain HTTP, so give its client a request that does", c.Port)
	}
	return fmt.Sprintf("; its client gets %s on port %d", strings.Join(c.Paths, ", "), c.Port)
}
