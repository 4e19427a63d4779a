package setup

import (
	"cmp"
	"encoding/json"
	"errors"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// The survey is a temporary test. It starts the commands in a simulation, and reports what they do.
const (
	surveyFile  = "survey_test.go"
	surveyInput = "survey.json" // so that a further round needs no build
)

// input is what changes about a command between rounds. survey_test.go.tmpl has the same type.
type input struct {
	Files           []file
	Port, LocalPort int
}

// finding is what the survey has seen of a command. survey_test.go.tmpl has the same types.
type finding struct {
	Ports     []port
	ExitCodes []int
	Restarts  bool     // it still does so at the end
	Missing   []string // files that it has looked for
	Dialed    []string // absent services
}

type port struct {
	Number         int
	Loopback, HTTP bool
	Paths          []string
}

func (f finding) listens() bool  { return len(f.Ports) > 0 && !f.Restarts }
func (f finding) finishes() bool { return !f.listens() && slices.Contains(f.ExitCodes, 0) }

// fails reports whether a command has not become what the deployment expects.
func (f finding) fails(c *command) bool { return f.Restarts || c.published && !f.listens() }

var (
	usualPaths = strings.Fields("/readyz /-/ready /ready /healthz /health /healthcheck /api/health /ping /status / /metrics")
	route      = regexp.MustCompile(`(?:"GET |\.(?:Get|GET|Handle|HandleFunc)\(")(/[\w/.-]*)"`)
	// unsafePath matches what may change a server, take long, or not work in a simulation.
	unsafePath = regexp.MustCompile(`(?i)debug|pprof|quit|exit|stop|shutdown|restart|reload|logout|events|stream`)
	surveyLine = regexp.MustCompile(`(?m)^survey: (.*)$`)
)

const (
	maxRoutes = 100 // that the survey tries
	maxPaths  = 6   // that the client gets
	maxRounds = 20  // of the survey; a program may reveal one missing file in each
	// defaultPort stands for the port of a server that has not been seen to listen.
	defaultPort = 8080
)

// survey finds out which commands are servers, jobs and workers, where they listen, and which files they
// need. If it cannot tell, the run of the real test says why.
func (m *module) survey() error {
	for _, c := range m.ownCommands() {
		routes := slices.DeleteFunc(m.search(c.main, route), unsafePath.MatchString)
		for _, path := range slices.Concat(usualPaths, routes[:min(len(routes), maxRoutes)]) {
			if !slices.Contains(c.Paths, path) {
				c.Paths = append(c.Paths, path)
			}
		}
	}
	if _, err := m.writeTest(surveyFile, "survey_test.go.tmpl"); err != nil {
		return err
	}
	if err := m.tidy("-e"); err != nil { // errors that matter come back with the real test
		return err
	}
	m.note("starting the application in a simulation, to see what it does")
	findings, err := m.observe()
	for round := 1; round < maxRounds && findings != nil && m.supplyFiles(findings); round++ {
		findings, err = m.observe()
	}
	if findings != nil && m.publishLocalPorts(findings) {
		findings, err = m.observe()
	}
	if err := errors.Join(err, os.Remove(filepath.Join(m.testDir, surveyFile)), os.Remove(filepath.Join(m.testDir, surveyInput))); err != nil {
		return err
	}
	if findings == nil {
		for _, c := range m.ownCommands() {
			c.expectServer()
		}
		m.problems = append(m.problems, "the survey of the application has failed, so the ports in the test are guesses")
		return nil
	}
	m.conclude(findings)
	return nil
}

// observe runs the survey once. It returns a finding for each command, or nil if the survey has failed.
func (m *module) observe() (findings []finding, err error) {
	var inputs []input
	for _, c := range m.Commands {
		inputs = append(inputs, input{Files: c.Files, Port: c.Port, LocalPort: c.LocalPort})
	}
	text, _ := json.Marshal(inputs) // it has only strings and numbers
	if err := m.write(filepath.Join(m.testDir, surveyInput), text); err != nil {
		return nil, err
	}
	output, _, err := m.goTest()
	if match := surveyLine.FindStringSubmatch(output); match != nil && err == nil {
		err = json.Unmarshal([]byte(match[1]), &findings)
	}
	for i := range findings {
		findings[i].Ports = slices.DeleteFunc(findings[i].Ports, func(p port) bool {
			c := m.Commands[i]
			leadsNowhere := c.LocalPort != 0 && p.Number == c.Port && !p.HTTP
			return leadsNowhere || p.Loopback && slices.ContainsFunc(c.Forwards, func(f forward) bool { return f.Port == p.Number })
		})
	}
	return findings, err
}

// publishLocalPorts lets the test's clients reach the servers that listen only on the developer's localhost.
// In a container that would be a mistake, which the test must show. It reports whether there are any.
func (m *module) publishLocalPorts(findings []finding) (again bool) {
	for i, c := range m.Commands {
		f := findings[i]
		if !c.isLocal || !f.listens() || slices.ContainsFunc(f.Ports, func(p port) bool { return !p.Loopback }) {
			continue
		}
		c.LocalPort = f.Ports[max(0, slices.IndexFunc(f.Ports, func(p port) bool { return p.Number == c.Port }))].Number
		c.Port, again = 80, true
		for slices.ContainsFunc(f.Ports, func(p port) bool { return p.Number == c.Port }) {
			c.Port++
		}
	}
	return again
}

// supplyFiles gives the commands the files that they have looked for. It reports whether the survey should
// run again.
func (m *module) supplyFiles(findings []finding) (again bool) {
	anyListens := slices.ContainsFunc(findings, finding.listens)
	for i, c := range m.Commands {
		f, had := findings[i], len(c.Files)
		for _, name := range f.Missing {
			if l, ok := c.image.find(name); ok && l.kind == realFile {
				m.supply(c, l.host, name)
			}
		}
		if c.main != nil && len(c.Files) == had && (f.fails(c) || !anyListens && !c.Job) {
			m.supplyFromRepository(c, f.Missing)
		}
		again = again || len(c.Files) > had
	}
	return again
}

// supply copies a real file. It takes the file's directory if it can, because programs read templates and the
// like only when they need them.
func (m *module) supply(c *command, host, name string) bool {
	if sample := sampleOf(host); sample != "" && m.ignored(host) {
		m.note("%s gets %s in place of %s, which git ignores", c.Name, m.fromRoot(sample), m.fromRoot(host))
		return m.copyTo(c, sample, name)
	}
	dir := filepath.Dir(host)
	isMirrored := filepath.Base(dir) == path.Base(path.Dir(name)) && path.Dir(name) != c.WorkDir
	if !isDir(host) && isMirrored && m.isConfiguration(dir) && !m.hasSource(dir) {
		host, name = dir, path.Dir(name)
	}
	return m.isConfiguration(host) && m.copyTo(c, host, name)
}

// supplyFromRepository helps a command that does not start. Its image lacks the files, but they may be
// packed into the binary by a step that init does not run, or the program may be meant to start in the repository.
func (m *module) supplyFromRepository(c *command, missing []string) {
	had, workDir := len(c.Files), cmp.Or(c.WorkDir, "/")
	var built []string // directories that a build makes
	for _, name := range missing {
		rest, ok := below(workDir, name)
		host := filepath.Join(m.root, rest)
		switch {
		case !ok || rest == "":
		case exists(host):
			if m.supply(c, host, name) {
				m.note("%s does not start, and looks for %s; trying again with %s", m.describe(c.main), name, m.fromRoot(host))
			} else if isDir(host) && m.ignored(host) {
				built = append(built, name)
			}
		case sampleOf(host) != "":
			if m.copyTo(c, sampleOf(host), name) {
				m.note("%s does not start, and looks for %s; trying again with %s", m.describe(c.main), name, m.fromRoot(sampleOf(host)))
			}
		case path.Ext(name) == "" && m.ignored(host+"/"):
			built = append(built, name)
		}
	}
	for _, name := range built {
		if len(c.Files) == had && c.addFile(file{To: name}) {
			m.note("%s does not start, and looks for %s, which git ignores; trying again with an empty directory", m.describe(c.main), name)
		}
	}
}

// conclude gives each command its role, and notes what keeps the application from running.
func (m *module) conclude(findings []finding) {
	anyListens := false
	for i, c := range m.Commands {
		anyListens = anyListens || c.main != nil && findings[i].listens()
	}
	var kept []*command
	for i, c := range m.Commands {
		f := findings[i]
		if c.guessed && !f.listens() && (anyListens || f.finishes()) {
			m.note("skipped %s: it does not listen when it starts without arguments", m.describe(c.main))
			continue
		}
		kept = append(kept, c)
		c.Forwards = slices.DeleteFunc(slices.Clone(c.Forwards), func(to forward) bool {
			isAbsent := slices.ContainsFunc(m.Absent, func(s *absentService) bool { return s.Name == to.host })
			return isAbsent && !slices.Contains(f.Dialed, to.host)
		})
		switch {
		case c.main == nil:
		case f.listens():
			m.learnPort(c, f)
		case f.finishes() && !c.published:
			c.Job, c.Port, c.Paths = true, 0, nil
		case f.fails(c) || !anyListens:
			c.expectServer()
		default: // a worker
			c.Job, c.Port, c.Paths = false, 0, nil
		}
		m.noteAbsent(c, f, f.fails(c) || !anyListens)
	}
	if m.Commands = kept; !anyListens && m.problems == nil && !m.IsPlaceholder() {
		m.problems = append(m.problems, "none of the module's programs listens for connections, so the test has no client that succeeds")
	}
}

// expectServer gives a command that has not been seen to work a probe, so that the test reports it.
func (c *command) expectServer() {
	if c.Paths = nil; !c.Job {
		c.Port, c.HTTP, c.unseen = cmp.Or(c.Port, defaultPort), true, true
	}
}

// learnPort chooses the port and the paths of a server.
func (m *module) learnPort(c *command, f finding) {
	rank := func(p port) (score int) {
		for _, good := range []bool{!p.Loopback, p.HTTP && p.Number == c.Port, len(p.Paths) > 0, p.HTTP, p.Number == c.Port} {
			if score *= 2; good {
				score++
			}
		}
		return score
	}
	best := slices.MaxFunc(f.Ports, func(a, b port) int { return rank(a) - rank(b) })
	c.Job, c.Port, c.HTTP, c.Paths = false, best.Number, best.HTTP, best.Paths
	if len(c.Paths) > maxPaths { // keep the probe, the root and the application's own routes, which come last
		own := c.Paths[len(c.Paths)-maxPaths+2:]
		c.Paths = append(slices.DeleteFunc(c.Paths[:len(c.Paths)-len(own)], func(path string) bool { return path != best.Paths[0] && path != "/" }), own...)
	}
	if c.LocalPort != 0 && !best.Loopback {
		m.note("%s listens only on localhost, so the test publishes its port %d as port %d", c.Name, c.LocalPort, c.Port)
	}
	if best.Loopback {
		c.LocalPort = 0
		m.note("%s listens only on localhost, which other nodes cannot reach; make it listen on 0.0.0.0:%d", c.Name, c.Port)
	}
}
