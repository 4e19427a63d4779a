package main

import (
	"bufio"
	"fmt"
	"io"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"time"
)

var firstLine = regexp.MustCompile(`^ *\w+\.go:\d+: faultline: `)

const commandBudget = "10m"

// commandSearch is what a test's own search has found in one release.
type commandSearch struct {
	failures []string
	cpu      time.Duration
}

// failureOf returns the failure whose first line shows a bug, or "".
func (s *commandSearch) failureOf(b bug) string {
	for _, f := range s.failures {
		if headline, _, _ := strings.Cut(f, "\n"); strings.Contains(headline, b.Failure) {
			return f
		}
	}
	return ""
}

// findsInCommand demands that the test's own search finds the bug. One search serves all bugs of that test and release.
func (r *runner) findsInCommand(b bug) (string, error) {
	if r.find == 0 {
		return "not run", nil
	}
	key := searchOf(b)
	if r.searched[key] == nil {
		wanted := slices.DeleteFunc(slices.Clone(r.wanted), func(other bug) bool { return searchOf(other) != key })
		s, err := r.searchCommand(wanted)
		if err != nil {
			return "", err
		}
		r.searched[key] = s
	}
	s := r.searched[key]
	if s.failureOf(b) == "" {
		return "", fmt.Errorf("%s %s does not fail with %q within the budget %s; its failures are:\n%s", b.Module, b.With, b.Failure, commandBudget, strings.Join(s.failures, "\n"))
	}
	return fmt.Sprintf("%s fails in a search of %v of CPU time:\n%s", b.With, s.cpu.Round(time.Second), s.failureOf(b)), nil
}

func searchOf(b bug) string { return b.Harness + "." + b.Test + "@" + b.With }

// searchCommand runs the test of some bugs until it has found all of them.
func (r *runner) searchCommand(wanted []bug) (*commandSearch, error) {
	t, err := r.prepare(wanted[0], wanted[0].With)
	if err != nil {
		return nil, err
	}
	cmd := exec.Command(t.binary(), "-test.v", "-test.timeout=4h", "-test.run="+t.bug.test())
	cmd.Dir = t.harness
	cmd.Env = slices.Concat(t.environment, []string{"FAULTLINE_KEEP_GOING=", "FAULTLINE_SHRINK=off", "FAULTLINE_BUDGET=" + commandBudget})
	out, err := cmd.StdoutPipe()
	if err != nil {
		return nil, err
	}
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	s := &commandSearch{}
	s.read(out, wanted)
	_ = cmd.Process.Kill() // it may have ended
	_ = cmd.Wait()         // a finding fails the test
	s.cpu = cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
	return s, nil
}

// read collects the failures in the output of a test, until it has each bug.
func (s *commandSearch) read(out io.Reader, wanted []bug) {
	isMissing := func(b bug) bool { return s.failureOf(b) == "" }
	lines := bufio.NewScanner(out)
	lines.Buffer(nil, 1<<20)
	var failure []string
	for slices.ContainsFunc(wanted, isMissing) && lines.Scan() {
		switch line := lines.Text(); {
		case firstLine.MatchString(line):
			failure = []string{line}
		case failure == nil:
		case failing.MatchString(line):
			s.failures, failure = append(s.failures, strings.Join(append(failure, line), "\n")), nil
		default:
			failure = append(failure, line)
		}
	}
}
