package setup

import (
	"bytes"
	"cmp"
	"embed"
	"encoding/json"
	"errors"
	"fmt"
	"go/format"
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
)

//go:embed *.tmpl
var templates embed.FS

const testFile = "faultline_test.go"

// ErrTestFails says that the test is written and needs an edit.
var ErrTestFails = errors.New("the first test fails")

// Modules returns the packages of the services, in order.
func (d *deployment) Modules() (names []string) {
	for _, s := range d.Services {
		names = append(names, s.Package)
	}
	return slices.Compact(slices.Sorted(slices.Values(names)))
}

// UsesHTTP reports whether the test has an HTTP client.
func (d *deployment) UsesHTTP() bool {
	return len(d.Commands) == 0 || slices.ContainsFunc(d.Commands, func(c *command) bool { return c.HTTP })
}

// KnowsPaths reports whether every HTTP client has paths that have succeeded.
func (d *deployment) KnowsPaths() bool {
	return len(d.Commands) > 0 && !slices.ContainsFunc(d.Commands, func(c *command) bool { return c.HTTP && c.Paths == nil })
}

// UsesTCP reports whether the test has a client that only connects.
func (d *deployment) UsesTCP() bool {
	return slices.ContainsFunc(d.Commands, func(c *command) bool { return c.Port != 0 && !c.HTTP })
}

// writeTest writes the test file from a template, and returns its text.
func (m *module) writeTest(name string) (string, error) {
	var text bytes.Buffer
	t := template.Must(template.New("").Funcs(template.FuncMap{"quote": strconv.Quote}).ParseFS(templates, "*.tmpl"))
	if err := t.ExecuteTemplate(&text, name, &m.deployment); err != nil {
		return "", err
	}
	source, err := format.Source(text.Bytes())
	if err != nil {
		return "", fmt.Errorf("the generated test is no Go code: %w", err)
	}
	return string(source), os.WriteFile(filepath.Join(m.testDir, testFile), source, 0o644)
}

// goTest runs the test once, and returns its output. The progress of the build goes to the user.
func (m *module) goTest(settings ...string) (output string, passed bool) {
	cmd := exec.CommandContext(m.ctx, "go", "test", "-count=1", "-v", "-timeout=30m", "-vet=off", ".")
	cmd.Dir, cmd.Stderr = m.testDir, m.progress
	cmd.Env = slices.Concat(os.Environ(), []string{"GOWORK=off", "FAULTLINE_SHRINK=off", "FAULTLINE_ARTIFACTS=off"}, settings)
	out, err := cmd.Output()
	return string(out), err == nil
}

// finding is what the survey has seen of a command. survey_test.go.tmpl has the same types.
type finding struct {
	Restarts bool
	Ports    []port
}

// broken reports whether the command has failed to start. A worker need not listen if another command does.
func (f finding) broken(anyListens bool) bool {
	return len(f.Ports) == 0 && (f.Restarts || !anyListens)
}

type port struct {
	Number         int
	Loopback, HTTP bool
	Paths          []string
}

var (
	usualPaths = strings.Fields("/readyz /-/ready /ready /healthz /health /healthcheck /api/health /ping /status / /metrics")
	route      = regexp.MustCompile(`(?:"GET |\.(?:Get|GET|Handle|HandleFunc)\(")(/[\w/.-]*)"`)
	// unsafePath matches what may change a server, take long, or not work in a simulation.
	unsafePath = regexp.MustCompile(`(?i)debug|pprof|quit|exit|stop|shutdown|restart|reload|logout|events|stream`)
	surveyLine = regexp.MustCompile(`(?m)^survey: (.*)$`)
)

const maxRoutes, maxPaths = 100, 6 // that the survey tries, and that the client gets

// survey starts the commands in a simulation to see where they listen and which paths they answer. If it
// cannot tell, the run of the real test says why.
func (m *module) survey() error {
	for _, c := range m.Commands {
		routes := slices.DeleteFunc(m.search(c.main, route), unsafePath.MatchString)
		for _, path := range slices.Concat(usualPaths, routes[:min(len(routes), maxRoutes)]) {
			if !slices.Contains(c.Paths, path) {
				c.Paths = append(c.Paths, path)
			}
		}
	}
	m.note("starting the application in a simulation, to see where it listens")
	findings, anyListens, err := m.observe()
	again := false
	for i, c := range m.Commands {
		if err == nil && findings[i].broken(anyListens) && m.addNamedFiles(c) {
			m.note("%s does not start; trying again with the files that it names", c.Name)
			again = true
		}
	}
	if again {
		findings, anyListens, err = m.observe()
	}
	if err != nil {
		return err
	}
	var kept []*command
	for i, c := range m.Commands {
		if c.guessed && anyListens && len(findings[i].Ports) == 0 {
			m.note("skipped ./%s: it does not listen when it starts without arguments", m.fromRoot(c.main.Dir))
			continue
		}
		m.learn(c, findings[i], anyListens)
		kept = append(kept, c)
	}
	m.Commands = kept
	return nil
}

// observe runs the survey once. It returns a finding for each command, and whether any command listens.
func (m *module) observe() ([]finding, bool, error) {
	if _, err := m.writeTest("survey_test.go.tmpl"); err != nil {
		return nil, false, err
	}
	output, _ := m.goTest("FAULTLINE_SEEDS=1", "FAULTLINE_CHECK_DETERMINISM=0")
	findings := make([]finding, len(m.Commands))
	if match := surveyLine.FindStringSubmatch(output); match != nil {
		_ = json.Unmarshal([]byte(match[1]), &findings) // the survey has written it
	}
	return findings, slices.ContainsFunc(findings, func(f finding) bool { return len(f.Ports) > 0 }), m.ctx.Err()
}

// learn chooses the port and the paths of a command. A command that should listen and does not gets a probe
// anyway, so that the test reports it.
func (m *module) learn(c *command, f finding, anyListens bool) {
	if c.Paths = nil; len(f.Ports) == 0 {
		if f.broken(anyListens) && !c.Job {
			c.Port = cmp.Or(c.Port, defaultPort)
		}
		c.HTTP = c.Port != 0
		return
	}
	rank := func(p port) (score int) {
		for _, good := range []bool{!p.Loopback, p.HTTP && p.Number == c.Port, len(p.Paths) > 0, p.HTTP, p.Number == c.Port} {
			if score *= 2; good {
				score++
			}
		}
		return score
	}
	best := slices.MaxFunc(f.Ports, func(a, b port) int { return rank(a) - rank(b) })
	c.Port, c.HTTP, c.Paths = best.Number, best.HTTP, best.Paths
	if len(c.Paths) > maxPaths { // keep the probe, the root and the application's own routes, which come last
		own := c.Paths[len(c.Paths)-maxPaths+2:]
		c.Paths = append(slices.DeleteFunc(c.Paths[:len(c.Paths)-len(own)], func(path string) bool { return path != best.Paths[0] && path != "/" }), own...)
	}
	if best.Loopback {
		m.note("%s listens only on localhost, which other nodes cannot reach; make it listen on 0.0.0.0:%d", c.Name, c.Port)
	}
}

// bookkeeping matches the lines of a failed test that do not say what went wrong.
var bookkeeping = regexp.MustCompile(`^\s*(===|---|FAIL|exit status|seed:|artifact:)|faultline: (replayed|settings|1 run)`)

// try runs the test without faults. If it fails, try shows why and which lines to edit.
func (m *module) try(source string) error {
	schedule := filepath.Join(m.testDir, "no-faults.json")
	if err := m.create(schedule, (&fault.Schedule{Seed: 1, Duration: 20 * time.Second, Quiet: 10 * time.Second}).Encode()); err != nil {
		return err
	}
	output, passed := m.goTest("FAULTLINE_SCHEDULE=" + schedule)
	if err := cmp.Or(m.ctx.Err(), os.Remove(schedule)); err != nil {
		return err
	}
	switch {
	case passed && strings.Contains(output, "--- SKIP"):
		m.note("the test cannot run on this machine, so its ports are guesses")
	case passed:
		m.note("the test passes without faults")
	default:
		m.note("the test fails without any fault:")
		for line := range strings.Lines(output) {
			if !bookkeeping.MatchString(line) && !strings.Contains(line, schedule) {
				m.note("%s", strings.ReplaceAll(strings.TrimRight(line, "\r\n"), "\t", "  "))
			}
		}
		for _, c := range m.Commands {
			before, _, _ := strings.Cut(source, fmt.Sprintf("%q, %q", c.Name, c.Dir))
			if len(m.Commands) == 1 || regexp.MustCompile(regexp.QuoteMeta(c.Name)+`(-\d+)? (is not ready|exited|answers again)`).MatchString(output) {
				m.note("edit %s:%d to give %s the arguments, variables and files that it needs", m.fromRoot(filepath.Join(m.testDir, testFile)), 1+strings.Count(before, "\n"), c.Name)
			}
		}
		return ErrTestFails
	}
	return nil
}
