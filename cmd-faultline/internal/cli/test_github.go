package cli

import (
	"io"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/actions"
	"github.com/hmdsefi/faultline/internal/protocol"
)

// GitHub Actions takes some lines of a job's output as commands. See its documentation of workflow commands.

// reportToJob marks the line of each cause, and lists the causes in the summary of the job.
func reportToJob(job *actions.Job, annotations io.Writer, outcomes []protocol.Outcome) error {
	var findings []actions.Finding
	for _, c := range causesOf(outcomes) {
		findings = append(findings, c.forReview())
	}
	job.Annotate(annotations, findings)
	var counts strings.Builder
	writeCounts(&counts, outcomes, false)
	return job.Summarize("faultline test", findings, counts.String())
}

func (c *cause) forReview() actions.Finding {
	if c.review != nil {
		return c.review.Findings[slices.Index(c.review.Headlines, c.Headline)]
	}
	return actions.Finding{
		Kind:    string(c.Class),
		Test:    artifact.Visible(human.List(c.tests, 4)),
		Title:   artifact.Visible(c.Headline),
		Details: c.Text,
		File:    c.File,
		Line:    c.Line,
	}
}

// withoutCommands keeps what tests print from being taken as commands. Each write must begin a line.
type withoutCommands struct {
	to   io.Writer
	json bool // the lines must keep their meaning as JSON
}

func (w withoutCommands) Write(b []byte) (int, error) {
	bracket := `\[`
	if w.json {
		bracket = `\u005b`
	}
	_, err := io.WriteString(w.to, actions.WithoutCommands(string(b), bracket))
	return len(b), err
}
