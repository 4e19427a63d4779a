package existing

import (
	"bytes"
	"encoding/json"
	"io"
	"os"
	"strings"
	"sync"
	"time"
)

// output passes on what go test prints, and keeps the lines of each package. Lines of the command go between whole lines.
type output struct {
	json           bool
	stdout, stderr io.Writer

	mu       sync.Mutex
	partial  []byte   // of the next line
	pending  []string // lines of text whose package has not been named yet
	packages map[string]*packageOutput
}

// packageOutput is what go test has printed for a package.
type packageOutput struct {
	lines         []string
	ended, passed bool
}

// testEvent is a line of go test -json.
type testEvent struct {
	Time    time.Time
	Action  string
	Package string
	Test    string `json:",omitempty"`
	Output  string
}

func newOutput(r *Request, o Options, packages []testPackage) *output {
	out := &output{json: r.JSON, stdout: o.Stdout, stderr: o.Stderr, packages: map[string]*packageOutput{}}
	for _, p := range packages {
		out.packages[p.ImportPath] = &packageOutput{}
	}
	return out
}

// Write takes the standard output of go test.
func (o *output) Write(b []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.partial = append(o.partial, b...)
	whole := bytes.LastIndexByte(o.partial, '\n') + 1
	text := string(o.partial[:whole])
	o.partial = o.partial[whole:]
	for line := range strings.Lines(text) {
		o.keep(line)
	}
	_, err := io.WriteString(o.stdout, text)
	return len(b), err
}

// keep adds a line to its package. Text has no marks, but go test ends the lines of a package with its result.
func (o *output) keep(line string) {
	if o.json {
		var e testEvent
		_ = json.Unmarshal([]byte(line), &e) // other lines have no package
		if p := o.packages[e.Package]; p != nil {
			p.lines = append(p.lines, line)
			if e.Test == "" && (e.Action == "pass" || e.Action == "fail" || e.Action == "skip") {
				p.ended, p.passed = true, e.Action == "pass"
			}
		}
		return
	}
	o.pending = append(o.pending, line)
	result, rest, _ := strings.Cut(line, "\t")
	isResult := result == passResult || result == "FAIL" || result == "?   " || result == "" // the last is for coverage
	if fields := strings.Fields(rest); isResult && len(fields) > 0 && o.packages[fields[0]] != nil {
		*o.packages[fields[0]] = packageOutput{lines: o.pending, ended: true, passed: result == passResult}
		o.pending = nil
	}
}

// passResult begins the last line of a package that has passed.
const passResult = "ok  "

// of returns what has been printed for a package so far.
func (o *output) of(pkg string) packageOutput {
	o.mu.Lock()
	defer o.mu.Unlock()
	return *o.packages[pkg]
}

// say prints lines of the command about a package.
func (o *output) say(pkg, text string) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.json {
		_ = WriteEvents(o.stdout, pkg, text) // go test reports a broken pipe
		return
	}
	_, _ = io.WriteString(o.stderr, text)
}

// errors returns the writer for the standard error of go test. A file stays a file, because tests look for the terminal.
func (o *output) errors() io.Writer {
	if _, isFile := o.stderr.(*os.File); isFile {
		return o.stderr
	}
	return errorOutput{o}
}

type errorOutput struct{ *output }

func (e errorOutput) Write(b []byte) (int, error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.stderr.Write(b)
}

// WriteEvents writes text as output events of go test -json. Tools such as gotestsum would count lines on the
// standard error as errors.
func WriteEvents(w io.Writer, pkg, text string) error {
	events := json.NewEncoder(w)
	for line := range strings.Lines(text) {
		if err := events.Encode(testEvent{Time: time.Now(), Action: "output", Package: pkg, Output: line}); err != nil {
			return err
		}
	}
	return nil
}
