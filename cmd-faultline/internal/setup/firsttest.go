package setup

import (
	"bytes"
	"cmp"
	"context"
	"embed"
	"errors"
	"fmt"
	"go/format"
	"go/token"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"text/template"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/testoutput"
)

//go:embed *.tmpl
var templates embed.FS

const testFile = "faultline_test.go"

// ErrTestFails says that the test is written and needs an edit.
var ErrTestFails = errors.New("the first test does not run the application")

// Modules returns the packages of the services, in order.
func (d *deployment) Modules() (names []string) {
	for _, s := range d.Services {
		names = append(names, s.Package)
	}
	return slices.Compact(slices.Sorted(slices.Values(names)))
}

// IsPlaceholder reports whether the test has none of the user's programs.
func (d *deployment) IsPlaceholder() bool { return d.ownCommands() == nil }

// UsesHTTP reports whether the test has an HTTP client.
func (d *deployment) UsesHTTP() bool {
	return d.IsPlaceholder() || slices.ContainsFunc(d.Commands, func(c *command) bool { return c.HasClient() && c.HTTP })
}

// KnowsPaths reports whether every HTTP client has paths that have succeeded.
func (d *deployment) KnowsPaths() bool {
	return !d.IsPlaceholder() && !slices.ContainsFunc(d.Commands, func(c *command) bool { return c.HTTP && c.Paths == nil })
}

// UsesTCP reports whether the test has a client that only connects.
func (d *deployment) UsesTCP() bool {
	return slices.ContainsFunc(d.Commands, func(c *command) bool { return c.HasClient() && !c.HTTP })
}

// EditsFiles reports whether a command has a file that its image edits.
func (d *deployment) EditsFiles() bool {
	return slices.ContainsFunc(d.Commands, func(c *command) bool {
		return slices.ContainsFunc(c.Files, func(f file) bool { return f.edits != nil })
	})
}

// MailUsesTLS reports whether the commands need the certificate of services/smtp.
func (d *deployment) MailUsesTLS() bool {
	return slices.ContainsFunc(d.Services, func(s *service) bool { return s.Package == "smtp" && strings.Contains(s.Options, "TLS:") })
}

// FirstURL returns the address of the first HTTP server.
func (d *deployment) FirstURL() string {
	for _, c := range d.Commands {
		if c.HasClient() && c.HTTP {
			return fmt.Sprintf("http://%s:%d", c.Name, c.Port)
		}
	}
	return "http://app:8080"
}

var notInIdentifier = regexp.MustCompile(`[^A-Za-z0-9]+(.?)`)

// Variable returns the variable that holds a command in the test, or "" if no other command waits for it.
func (d *deployment) Variable(c *command) string {
	if !slices.ContainsFunc(d.Commands, func(other *command) bool { return slices.Contains(other.After, c) }) {
		return ""
	}
	identifier := func(c *command) string {
		return notInIdentifier.ReplaceAllStringFunc(c.Name, func(s string) string { return strings.ToUpper(s[len(s)-1:]) }) + "Cmd"
	}
	isAmbiguous := slices.ContainsFunc(d.Commands, func(other *command) bool { return other != c && identifier(other) == identifier(c) })
	if isAmbiguous || !token.IsIdentifier(identifier(c)) {
		return fmt.Sprint("command", slices.Index(d.Commands, c))
	}
	return identifier(c)
}

// sameContainer returns the commands that have the variables and the files of a command, if those take more
// than a few lines.
func (d *deployment) sameContainer(c *command) (same []*command) {
	text := func(c *command) string { return fmt.Sprintf("%q %q %q %v", c.Env, c.WorkDir, c.Files, c.Forwards) }
	for _, other := range d.Commands {
		if len(c.Env)+len(c.Files) > 3 && text(other) == text(c) {
			same = append(same, other)
		}
	}
	return same
}

// Shared returns the function that configures a command and others with the same variables and files, or "".
func (d *deployment) Shared(c *command) string {
	switch same := d.sameContainer(c); {
	case len(same) < 2:
		return ""
	case same[0] == d.Commands[0]:
		return "configure"
	default:
		return fmt.Sprint("configure", slices.Index(d.Commands, same[0]))
	}
}

// DeclaresShared reports whether a command is the first that uses its [deployment.Shared] function.
func (d *deployment) DeclaresShared(c *command) bool {
	return d.Shared(c) != "" && d.sameContainer(c)[0] == c
}

// Depth returns the length of the longest chain of commands that start before a command.
func (c *command) Depth() (depth int) {
	for _, first := range c.After {
		depth = max(depth, first.Depth()+1)
	}
	return depth
}

// Depth returns the greatest depth of a command.
func (d *deployment) Depth() (depth int) {
	for _, c := range d.Commands {
		depth = max(depth, c.Depth())
	}
	return depth
}

// noteLongerWaits names the commands for which a command waits longer in the test than under docker compose.
func (m *module) noteLongerWaits(c *command) {
	for _, first := range c.startsWith {
		state := "is ready"
		if first.Job {
			state = "has ended"
		}
		m.note("%s waits until %s %s, but the compose file only waits until it has started (service_started); "+
			"to test that race, remove StartAfter(%s.Nodes()...)", c.Name, first.Name, state, m.Variable(first))
	}
}

// noteOtherPorts names the ports of a server to which the test sends nothing.
func (m *module) noteOtherPorts(c *command) {
	for _, p := range c.otherPorts {
		host := c.Hosts()[0]
		name, address := fmt.Sprint(host, "-", p.Number), fmt.Sprint(host, ":", p.Number)
		line := fmt.Sprintf("addClient(w, %q, send, %q) with a function send for its protocol", name, address)
		if p.HTTP && m.UsesHTTP() {
			line = fmt.Sprintf("addClient(w, %q, get, %q)", name, "http://"+address+cmp.Or(cmp.Or(p.Paths...), "/PATH"))
		}
		m.note("%s also listens on port %d, which gets no requests; add %s", c.Name, p.Number, line)
	}
}

// writeTest writes a file of the test from a template, and returns its text.
func (m *module) writeTest(name, templateName string) (string, error) {
	var text bytes.Buffer
	t := template.Must(template.New("").Funcs(template.FuncMap{"quote": strconv.Quote}).ParseFS(templates, "*.tmpl"))
	if err := t.ExecuteTemplate(&text, templateName, &m.deployment); err != nil {
		return "", err
	}
	source, err := format.Source(text.Bytes())
	if err != nil {
		return "", fmt.Errorf("the generated test is no Go code: %w", err)
	}
	return string(source), m.write(filepath.Join(m.testDir, name), source)
}

// goTest runs the test once, and returns its output. The progress of the build goes to the user. The error
// says that the run was interrupted.
func (m *module) goTest(settings ...string) (output string, passed bool, err error) {
	cmd := exec.CommandContext(m.ctx, "go", "test", "-count=1", "-v", "-timeout=30m", "-vet=off", ".")
	cmd.Dir, cmd.Stderr = m.testDir, m.progress
	cmd.Env = slices.Concat(os.Environ(), []string{"GOWORK=off", "FAULTLINE_SHRINK=off", "FAULTLINE_ARTIFACTS=off"}, settings)
	cmd.WaitDelay = time.Second                                // a killed go command leaves its children behind, with the pipes
	out, _ := cmd.Output()                                     // the state says more
	if cmd.ProcessState != nil && !cmd.ProcessState.Exited() { // a signal may reach the child first
		return "", false, context.Canceled
	}
	return string(out), cmd.ProcessState != nil && cmd.ProcessState.Success(), m.ctx.Err()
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
func (m *module) try(source string) error {
	schedule := filepath.Join(m.testDir, "no-faults.json")
	if err := m.create(schedule, (&fault.Schedule{Seed: 1, Duration: 20 * time.Second, Quiet: 10 * time.Second}).Encode()); err != nil {
		return err
	}
	output, passed, err := m.goTest("FAULTLINE_SCHEDULE=" + schedule)
	if err := cmp.Or(err, os.Remove(schedule)); err != nil {
		return err
	}
	said, skipped := readOutput(output)
	if passed && !skipped {
		if m.problems == nil {
			m.note("the test passes without faults")
		}
		return m.reportProblems()
	}
	m.note("the test does not pass without faults:")
	for _, line := range said {
		if !strings.Contains(line, schedule) {
			m.say(line)
		}
	}
	for _, c := range m.Commands {
		before, _, _ := strings.Cut(source, fmt.Sprintf("%q, %q", c.Name, c.Dir))
		if !c.lacksService && (len(m.Commands) == 1 || c.unseen) {
			m.note("edit %s:%d to give %s the arguments, variables and files that it needs", m.fromRoot(filepath.Join(m.testDir, testFile)), 1+strings.Count(before, "\n"), c.Name)
		}
	}
	return cmp.Or(m.reportProblems(), ErrTestFails)
}

// reportProblems says what keeps the test from running the whole application.
func (m *module) reportProblems() error {
	for _, problem := range m.problems {
		m.note("%s", problem)
	}
	if m.problems != nil {
		return ErrTestFails
	}
	return nil
}
