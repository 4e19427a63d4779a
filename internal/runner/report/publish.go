package report

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/internal/actions"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/timeline"
)

// Publish writes the findings of a search to its page and its JSON file, and shows them
// in GitHub Actions. It also prepares the last screen for [Summary.Log].
func (rep *Reporter) Publish(t *testing.T, s *Summary, set *env.Settings) {
	t.Helper()
	if !s.hasRun() {
		return
	}
	defer rep.ShowPanics(t)
	rep.Contain("writing the report", func() {
		all := rep.overview(s)
		if t.Failed() && len(all.Findings) == 0 { // it has failed in another way, so nothing may look green
			return
		}
		if len(protocol.FindingsToAccept()) > 0 { // the other findings are still there, and keep their numbers
			return
		}
		job := actions.Current()
		if job != nil && job.Workspace != "" {
			replayFrom(all, rep.Test.Dir, job.Relative(rep.Test.Dir))
		}
		page, err := rep.writeOverview(all)
		if err != nil {
			t.Logf("faultline: the report cannot be written: %v", err)
		}
		findings := forReview(all)
		if len(findings) > 0 {
			s.Review = &protocol.Review{Screen: rep.lastScreen(s, all, page), Findings: findings, Headlines: s.headlines()}
		}
		// faultline test and faultline sweep have summaries of their own.
		if job != nil && job.Workspace != "" && !protocol.SweepsReport() && set.Results == "" {
			job.Annotate(os.Stdout, findings)
			if err := job.Summarize(all.Test+": "+all.Summary, findings, jobFooter(all)); err != nil {
				t.Logf("faultline: the summary of the job cannot be written: %v", err)
			}
		}
	})
}

// replayFrom gives the replay commands a relative directory, so that they work in a reviewer's
// checkout. It does nothing if that directory is empty.
func replayFrom(all *artifact.Findings, dir, relative string) {
	before, after := &artifact.Invocation{Dir: dir}, &artifact.Invocation{Dir: cmp.Or(relative, dir)}
	move := func(command *string) { *command = strings.Replace(*command, before.String(), after.String(), 1) }
	for i, f := range all.Findings {
		move(&all.Findings[i].Replay)
		if f.Shrunk != nil {
			move(&f.Shrunk.Replay)
		}
		for k := range f.Related {
			move(&f.Related[k].Replay)
			move(&f.Related[k].ShrunkReplay)
		}
	}
	for i := range all.Warnings {
		move(&all.Warnings[i].Replay)
	}
}

// writeOverview writes both files, and returns the path of the page or "". A test that passes writes
// them only to replace earlier findings, and only if go test has selected all of it.
func (rep *Reporter) writeOverview(all *artifact.Findings) (page string, err error) {
	if rep.Artifacts == "off" {
		return "", nil
	}
	dir := artifact.TestDir(all.Package, all.Test)
	page = filepath.Join(rep.root(), dir, artifact.IndexFile)
	if _, err := os.Lstat(page); len(all.Findings) == 0 && (err != nil || rep.Test.SelectsSubtests()) {
		return "", nil
	}
	if err := artifact.MakeRoot(rep.root()); err != nil {
		return "", err
	}
	root, err := os.OpenRoot(rep.root())
	if err != nil {
		return "", err
	}
	defer func() { _ = root.Close() }()
	if err := root.MkdirAll(dir, 0o755); err != nil {
		return "", err
	}
	if err := replaceFile(root, dir, artifact.FindingsFile, all.Encode()); err != nil {
		return "", err
	}
	if err := replaceFile(root, dir, artifact.IndexFile, timeline.FindingsPage(all)); err != nil {
		return "", err
	}
	return page, nil
}

// replaceFile writes a file atomically, because several processes can search one test.
func replaceFile(root *os.Root, dir, name string, data []byte) error {
	temporary := filepath.Join(dir, fmt.Sprint(".", name, ".", os.Getpid()))
	err := root.WriteFile(temporary, data, 0o644)
	if err == nil {
		err = root.Rename(temporary, filepath.Join(dir, name))
	}
	if err != nil {
		_ = root.Remove(temporary) // it may not exist
	}
	return err
}

// forReview returns the findings as the reviewer of a change sees them.
func forReview(all *artifact.Findings) (list []actions.Finding) {
	for _, f := range all.Findings {
		var details strings.Builder
		var related []string
		for _, r := range f.Related {
			related = append(related, "also: "+r.Title)
		}
		opening, story := []string{f.Details}, f.Story
		if len(f.Fates) > 0 { // as in the terminal, the artifact has the story
			opening, story = fateLines(f.Fates), nil
		}
		for _, lines := range [][]string{opening, {f.Advice}, locationLines(f.Locations), story, related, {f.Replay}} {
			if text := strings.Join(lines, "\n"); text != "" {
				WriteIndented(&details, text)
				details.WriteString("\n")
			}
		}
		found := actions.Finding{Kind: f.Harm, Test: all.Test, Title: artifact.Visible(f.Title), Details: details.String()}
		if len(f.Locations) > 0 {
			found.File, found.Line = f.Locations[0].Source.File, f.Locations[0].Line
		}
		list = append(list, found)
	}
	return list
}

// fateLines returns the headline and the steps of each fate.
func fateLines(fates []artifact.Fate) (lines []string) {
	for _, fate := range fates {
		lines = append(lines, fate.Headline)
		for _, line := range fate.Lines() {
			lines = append(lines, "  "+line)
		}
	}
	return lines
}

// jobFooter says in the summary of a job what was tried.
func jobFooter(all *artifact.Findings) string {
	return strings.Join(append([]string{triedLine(all.Tried)}, caveats(all)...), "\n")
}
