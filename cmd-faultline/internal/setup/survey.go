package setup

import (
	"cmp"
	"encoding/json"
	"errors"
	"os"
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

// observation is what a round of the survey has seen. survey_test.go.tmpl has the same type.
type observation struct {
	Findings  []finding         // for each command
	Greetings map[string][]byte // what a program has first sent to a decoy, by its address
	Empty     []string          // databases without tables
}

// finding is what the survey has seen of a command. survey_test.go.tmpl has the same types.
type finding struct {
	Ports     []port
	ExitCodes []int
	Restarts  bool     // it still does so at the end
	Missing   []string // files that it has looked for
	Unreached []string // names that no node has, and addresses that have refused a connection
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

// dials reports whether a node has refused one of the command's connections.
func (f finding) dials(node string) bool {
	return slices.ContainsFunc(f.Unreached, func(address string) bool { return strings.HasPrefix(address, node+":") })
}

var (
	usualPaths = strings.Fields("/readyz /-/ready /ready /healthz /health /healthcheck /api/health /ping /status / /metrics")
	route      = regexp.MustCompile(`(?:"GET |\.(?:Get|GET|Handle|HandleFunc)\(")(/[\w/.-]*)"`)
	prefix     = regexp.MustCompile(`\.(?:Group|Mount|PathPrefix|Route)\("((?:/api|/v\d+)+)/?"`)
	// unsafePath matches what may change a server, take long, or not work in a simulation.
	unsafePath = regexp.MustCompile(`(?i)debug|pprof|quit|exit|stop|shutdown|restart|reload|logout|events|stream`)
	surveyLine = regexp.MustCompile(`(?m)^survey: (.*)$`)
)

const (
	maxRoutes   = 100 // that the survey tries, with each prefix
	maxPrefixes = 3
	maxPaths    = 6  // that the client gets
	maxRounds   = 20 // of the survey; a program may reveal one missing file in each
	// defaultPort stands for the port of a server that has not been seen to listen.
	defaultPort = 8080
)

// survey finds out which commands are servers, jobs and workers, where they listen, and which files they
// need. If it cannot tell, the run of the real test says why.
func (m *module) survey() error {
	for _, c := range m.ownCommands() {
		for _, path := range slices.Concat(usualPaths, m.routes(c.main)) {
			if !slices.Contains(c.Paths, path) {
				c.Paths = append(c.Paths, path)
			}
		}
	}
	m.note("starting the application in a simulation, to see what it does")
	seen, err := m.observeUntilSupplied()
	if err != nil {
		return err
	}
	if err := errors.Join(os.Remove(filepath.Join(m.testDir, surveyFile)), os.Remove(filepath.Join(m.testDir, surveyInput))); err != nil {
		return err
	}
	if seen == nil {
		for _, c := range m.ownCommands() {
			c.expectServer()
		}
		m.problems = append(m.problems, "the survey of the application has failed, so the ports in the test are guesses")
		return nil
	}
	m.conclude(seen.Findings)
	return nil
}

// routes returns paths that the source of a program may serve. Routers join a route with the prefix of its group.
func (m *module) routes(main *pkg) []string {
	plain := m.search(main, route)
	plain = plain[:min(len(plain), maxRoutes)]
	prefixes := slices.Compact(slices.Sorted(slices.Values(m.search(main, prefix))))
	routes := slices.Clone(plain)
	for _, p := range prefixes[:min(len(prefixes), maxPrefixes)] {
		for _, r := range plain {
			routes = append(routes, p+r)
		}
	}
	return slices.DeleteFunc(routes, unsafePath.MatchString)
}

// observeUntilSupplied runs the survey again as long as it can give the commands something that they lack.
func (m *module) observeUntilSupplied() (*observation, error) {
	seen, err := m.observe()
	for round := 1; round < maxRounds && seen != nil && m.supply(seen); round++ {
		seen, err = m.observe()
	}
	if seen != nil {
		seen, err = m.tryOwnURL(seen)
	}
	if seen != nil {
		seen, err = m.tryMigrations(seen)
	}
	if seen != nil {
		seen, err = m.takeBackKeys(seen)
	}
	if seen != nil && m.publishLocalPorts(seen.Findings) {
		seen, err = m.observe()
	}
	return seen, err
}

// observe runs the survey once. It returns nil if the survey has failed.
func (m *module) observe() (seen *observation, err error) {
	source, err := m.writeTest(surveyFile, "survey_test.go.tmpl")
	if err == nil && source != m.surveySource {
		m.surveySource, err = source, m.tidy("-e") // errors that matter come back with the real test
	}
	if err != nil {
		return nil, err
	}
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
		err = json.Unmarshal([]byte(match[1]), &seen)
	}
	if seen == nil || err != nil {
		return nil, err
	}
	for i, c := range m.Commands {
		seen.Findings[i].Ports = slices.DeleteFunc(seen.Findings[i].Ports, func(p port) bool {
			leadsNowhere := c.LocalPort != 0 && p.Number == c.Port && !p.HTTP
			return leadsNowhere || p.Loopback && c.forwards(p.Number)
		})
	}
	return seen, nil
}

// forwards reports whether a port of the command's localhost leads to a service.
func (c *command) forwards(port int) bool {
	return slices.ContainsFunc(c.Forwards, func(f forward) bool { return f.Port == port })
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
			m.note("skipped %s: it does not listen when it starts %s", m.describe(c.main), c.describeArgs())
			continue
		}
		kept = append(kept, c)
		c.Forwards = slices.DeleteFunc(slices.Clone(c.Forwards), func(to forward) bool {
			isAbsent := slices.ContainsFunc(m.Absent, func(s *absentService) bool { return s.Name == to.host })
			return isAbsent && !f.dials(to.host)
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
	if c.Paths, c.unseen = nil, true; !c.Job {
		c.Port, c.HTTP = cmp.Or(c.Port, defaultPort), true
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
	needsNoClient := func(p port) bool { return p.Loopback || p.Number == c.Port }
	c.otherPorts = slices.DeleteFunc(slices.Clone(f.Ports), needsNoClient)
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
