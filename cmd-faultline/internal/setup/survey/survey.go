// Package survey starts a deployment in a simulation, and completes the deployment with what it observes.
package survey

import (
	"cmp"
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/cmd-faultline/internal/setup/deployment"
	"github.com/hmdsefi/faultline/cmd-faultline/internal/setup/firsttest"
	"github.com/hmdsefi/faultline/cmd-faultline/internal/setup/repo"
)

// The survey is a temporary test. It starts the commands in a simulation, and reports what they do.
const (
	File        = "survey_test.go"
	surveyInput = "survey.json" // so that a further round needs no build
)

// input is what changes about a command between rounds. survey_test.go.tmpl has the same type.
type input struct {
	Files           []deployment.File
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
	Ports     []deployment.Port
	ExitCodes []int
	Restarts  bool     // it still does so at the end
	Missing   []string // files that it has looked for
	Unreached []string // names that no node has, and addresses that have refused a connection
}

func (f finding) listens() bool { return len(f.Ports) > 0 && !f.Restarts }

func (f finding) finishes() bool { return !f.listens() && slices.Contains(f.ExitCodes, 0) }

// fails reports whether a command has not become what the deployment expects.
func (f finding) fails(c *deployment.Command) bool { return f.Restarts || c.Published && !f.listens() }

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

//go:embed survey_test.go.tmpl
var surveyTest string

// surveyor completes a deployment with what it sees in a simulation.
type surveyor struct {
	*deployment.Deployment
	test       *firsttest.Writer
	source     string                       // of the survey in the last round
	hasExample map[*deployment.Command]bool // it has been given an example of its configuration
}

// Run finds out which commands of a writer's deployment are servers, jobs and workers, where they listen, and which
// files they need. If it cannot tell, the run of the real test says why.
func Run(w *firsttest.Writer) error {
	return newSurveyor(w).survey()
}

func newSurveyor(w *firsttest.Writer) *surveyor {
	return &surveyor{Deployment: w.Deployment, test: w, hasExample: map[*deployment.Command]bool{}}
}

func (sv *surveyor) survey() error {
	for _, c := range sv.OwnCommands() {
		for _, path := range slices.Concat(usualPaths, sv.routes(c.Main)) {
			if !slices.Contains(c.Paths, path) {
				c.Paths = append(c.Paths, path)
			}
		}
	}
	sv.Note("starting the application in a simulation, to see what it does")
	seen, err := sv.observeUntilSupplied()
	if err != nil {
		return err
	}
	if err := errors.Join(os.Remove(filepath.Join(sv.TestDir, File)), os.Remove(filepath.Join(sv.TestDir, surveyInput))); err != nil {
		return err
	}
	if seen == nil {
		for _, c := range sv.OwnCommands() {
			expectServer(c)
		}
		sv.Problems = append(sv.Problems, "the survey of the application has failed, so the ports in the test are guesses")
		return nil
	}
	sv.conclude(seen.Findings)
	return nil
}

// routes returns paths that the source of a program may serve. Routers join a route with the prefix of its group.
func (sv *surveyor) routes(main *repo.Package) []string {
	plain := sv.Search(main, route)
	plain = plain[:min(len(plain), maxRoutes)]
	prefixes := slices.Compact(slices.Sorted(slices.Values(sv.Search(main, prefix))))
	routes := slices.Clone(plain)
	for _, p := range prefixes[:min(len(prefixes), maxPrefixes)] {
		for _, r := range plain {
			routes = append(routes, p+r)
		}
	}
	return slices.DeleteFunc(routes, unsafePath.MatchString)
}

// observeUntilSupplied runs the survey again as long as it can give the commands something that they lack.
func (sv *surveyor) observeUntilSupplied() (*observation, error) {
	seen, err := sv.observe()
	for round := 1; round < maxRounds && seen != nil && sv.supply(seen); round++ {
		seen, err = sv.observe()
	}
	if seen != nil {
		seen, err = sv.tryOwnURL(seen)
	}
	if seen != nil {
		seen, err = sv.tryMigrations(seen)
	}
	if seen != nil {
		seen, err = sv.takeBackKeys(seen)
	}
	if seen != nil && sv.publishLocalPorts(seen.Findings) {
		seen, err = sv.observe()
	}
	return seen, err
}

// observe runs the survey once. It returns nil if the survey has failed.
func (sv *surveyor) observe() (seen *observation, err error) {
	source, err := sv.test.WriteTemplate(File, surveyTest)
	if err == nil && source != sv.source {
		sv.source, err = source, sv.test.Tidy("-e") // errors that matter come back with the real test
	}
	if err != nil {
		return nil, err
	}
	var inputs []input
	for _, c := range sv.Commands {
		inputs = append(inputs, input{Files: c.Files, Port: c.Port, LocalPort: c.LocalPort})
	}
	text, _ := json.Marshal(inputs) // it has only strings and numbers
	if err := sv.Write(filepath.Join(sv.TestDir, surveyInput), text); err != nil {
		return nil, err
	}
	output, _, err := sv.test.RunTest(source)
	if match := surveyLine.FindStringSubmatch(output); match != nil && err == nil {
		err = json.Unmarshal([]byte(match[1]), &seen)
	}
	if seen == nil || err != nil {
		return nil, err
	}
	for i, c := range sv.Commands {
		seen.Findings[i].Ports = slices.DeleteFunc(seen.Findings[i].Ports, func(p deployment.Port) bool {
			leadsNowhere := c.LocalPort != 0 && p.Number == c.Port && !p.HTTP
			return leadsNowhere || p.Loopback && c.HasForward(p.Number)
		})
	}
	return seen, nil
}

// publishLocalPorts lets the test's clients reach the servers that listen only on the developer's localhost.
// In a container that would be a mistake, which the test must show. It reports whether there are any.
func (sv *surveyor) publishLocalPorts(findings []finding) (again bool) {
	for i, c := range sv.Commands {
		f := findings[i]
		if !c.IsLocal || !f.listens() || slices.ContainsFunc(f.Ports, func(p deployment.Port) bool { return !p.Loopback }) {
			continue
		}
		c.LocalPort = f.Ports[max(0, slices.IndexFunc(f.Ports, func(p deployment.Port) bool { return p.Number == c.Port }))].Number
		c.Port, again = 80, true
		for slices.ContainsFunc(f.Ports, func(p deployment.Port) bool { return p.Number == c.Port }) {
			c.Port++
		}
	}
	return again
}

// conclude gives each command its role, and notes what keeps the application from running.
func (sv *surveyor) conclude(findings []finding) {
	anyListens := false
	for i, c := range sv.Commands {
		anyListens = anyListens || c.Main != nil && findings[i].listens()
	}
	var kept []*deployment.Command
	for i, c := range sv.Commands {
		f := findings[i]
		if c.Guessed && !f.listens() && (anyListens || f.finishes()) {
			sv.Note("skipped %s: it does not listen when it starts %s", sv.Describe(c.Main), describeArgs(c))
			continue
		}
		kept = append(kept, c)
		c.Forwards = slices.DeleteFunc(slices.Clone(c.Forwards), func(to deployment.Forward) bool {
			isAbsent := slices.ContainsFunc(sv.Absent, func(s *deployment.AbsentService) bool { return s.Name == to.Host })
			return isAbsent && !f.dials(to.Host)
		})
		switch {
		case c.Main == nil:
		case f.listens():
			sv.learnPort(c, f)
		case f.finishes() && !c.Published:
			c.Job, c.Port, c.Paths = true, 0, nil
		case f.fails(c) || !anyListens:
			expectServer(c)
		default: // a worker
			c.Job, c.Port, c.Paths = false, 0, nil
		}
		sv.noteAbsent(c, f, f.fails(c) || !anyListens)
	}
	if sv.Commands = kept; !anyListens && sv.Problems == nil && !sv.IsPlaceholder() {
		sv.Problems = append(sv.Problems, "none of the module's programs listens for connections, so the test has no client that succeeds")
	}
}

// expectServer gives a command that has not been seen to work a probe, so that the test reports it.
func expectServer(c *deployment.Command) {
	if c.Paths, c.Unseen = nil, true; !c.Job {
		c.Port, c.HTTP = cmp.Or(c.Port, defaultPort), true
	}
}

// learnPort chooses the port and the paths of a server.
func (sv *surveyor) learnPort(c *deployment.Command, f finding) {
	rank := func(p deployment.Port) (score int) {
		for _, good := range []bool{!p.Loopback, p.HTTP && p.Number == c.Port, len(p.Paths) > 0, p.HTTP, p.Number == c.Port} {
			if score *= 2; good {
				score++
			}
		}
		return score
	}
	best := slices.MaxFunc(f.Ports, func(a, b deployment.Port) int { return rank(a) - rank(b) })
	c.Job, c.Port, c.HTTP, c.Paths = false, best.Number, best.HTTP, best.Paths
	needsNoClient := func(p deployment.Port) bool { return p.Loopback || p.Number == c.Port }
	c.OtherPorts = slices.DeleteFunc(slices.Clone(f.Ports), needsNoClient)
	if len(c.Paths) > maxPaths { // keep the probe, the root and the application's own routes, which come last
		own := c.Paths[len(c.Paths)-maxPaths+2:]
		c.Paths = append(slices.DeleteFunc(c.Paths[:len(c.Paths)-len(own)], func(path string) bool { return path != best.Paths[0] && path != "/" }), own...)
	}
	if c.LocalPort != 0 && !best.Loopback {
		sv.Note("%s listens only on localhost, so the test publishes its port %d as port %d", c.Name, c.LocalPort, c.Port)
	}
	if best.Loopback {
		c.LocalPort = 0
		sv.Note("%s listens only on localhost, which other nodes cannot reach; make it listen on 0.0.0.0:%d", c.Name, c.Port)
	}
}

func describeArgs(c *deployment.Command) string {
	if len(c.Args) == 0 {
		return "without arguments"
	}
	return fmt.Sprintf("with %q", repo.Summary(c.Args))
}
