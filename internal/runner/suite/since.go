package suite

import (
	"path/filepath"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/ordinary/classify"
	"github.com/hmdsefi/faultline/internal/testpattern"
)

// With --since, the coordinator asks the command whether a failure is old. The command runs the tests of that revision,
// and there another coordinator looks for the failure.

// askInterval is how often the coordinator looks for the answer.
const askInterval = 50 * time.Millisecond

// isOld reports whether a failure of a node also occurs at the revision of --since. The node notes the answer.
func (c *coordinator) isOld(n *node, f protocol.Failure) bool {
	if c.suite.Since == "" || f.Indistinct != "" || slices.Contains(n.asked, f.Excuse()) {
		return false
	}
	n.asked = append(n.asked, f.Excuse())
	answer := c.ask(f)
	if answer.Old {
		n.old = append(n.old, f.Finding)
	} else {
		n.notes += "faultline: " + answer.Why + "\n"
	}
	return answer.Old
}

func (c *coordinator) ask(f protocol.Failure) protocol.Answer {
	file := c.newFile(protocol.AnswerFile)
	exitIf(c.record(protocol.Report{Question: &protocol.Question{Failure: f, AnswerFile: filepath.Base(file)}}))
	for {
		answers, _, err := protocol.ReadLines[protocol.Answer](file, 0)
		exitIf(err)
		if len(answers) > 0 {
			return answers[0]
		}
		time.Sleep(askInterval)
	}
}

// wantedIn returns the failure that a test function is searched for, as it would be in that function. It returns nil
// unless the binary is of the revision of --since.
func (c *coordinator) wantedIn(function string) *protocol.Failure {
	if !c.suite.Earlier {
		return nil
	}
	wanted := readJSON[protocol.Failure](filepath.Join(filepath.Dir(c.suite.Reports), protocol.WantedFile))
	wanted.Signature = finding.Renamed(wanted.Signature, testpattern.Top(wanted.Test), function)
	return &wanted
}

// hasWanted reports whether a node has the failure that it was searched for.
func (n *node) hasWanted() bool {
	return slices.ContainsFunc(n.result.Findings, func(f finding.Finding) bool { return classify.IsWanted(n.search.Wanted, f) })
}
