package report

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/kernel"
)

const (
	screenWidth    = 106 // columns; go test indents them by 4 more
	narrowestTitle = 50  // columns
	titleLines     = 3   // the details and the page have the rest of a longer title
)

// LastScreen returns the summary of a search that is not over yet, and so has no page.
func (rep *Reporter) LastScreen(s *Summary) string { return rep.lastScreen(s, rep.overview(s), "") }

// lastScreen returns the summary of a search that has failed: its findings, what is left to
// try, and what to do next. page may be empty.
func (rep *Reporter) lastScreen(s *Summary, all *artifact.Findings, page string) string {
	lines := []string{"faultline: " + all.Test + ": " + all.Summary}
	lines = append(lines, findingRows(all.Findings)...)
	for _, line := range caveats(all) {
		if strings.HasPrefix(line, replayLabel) { // a command must stay on one line
			lines = append(lines, line)
		} else {
			lines = append(lines, hanging("", "  ", line, screenWidth)...)
		}
	}
	if page != "" {
		lines = append(lines, "report: "+page)
	}
	if all.Recheck != "" {
		lines = append(lines, "after a fix: "+all.Recheck)
	}
	lines = append(lines, rep.adviceOnAccepting(s)...)
	for i, line := range lines {
		lines[i] = artifact.Visible(line)
	}
	return strings.Join(lines, "\n") + "\n"
}

// adviceOnAccepting offers --accept only if an entry can cover some finding. It names the findings that no entry covers.
func (rep *Reporter) adviceOnAccepting(s *Summary) (lines []string) {
	var staysRed []bool // in the order of the rows
	for _, f := range s.Findings {
		staysRed = append(staysRed, f.StaysRed)
	}
	for _, c := range s.Failures {
		staysRed = append(staysRed, !failure.IsRepeatable(&kernel.Failure{Kind: c.Key.Kind, Check: c.Key.Check}))
	}
	if slices.Contains(staysRed, false) && len(rep.Test.Mutant) == 0 { // a mutant needs no fix
		lines = append(lines, "if a fix must wait: "+rep.acceptCommand())
		if len(staysRed) > 1 && s.Recheck != "" {
			lines = append(lines, "  add --finding=N to accept only one finding")
		}
	}
	for i, isRed := range staysRed {
		if isRed {
			lines = append(lines, fmt.Sprintf("finding %d cannot be accepted: go test stays red until you fix it, or skip the test", i+1))
		}
	}
	return lines
}

// acceptCommand returns the command that repeats the search of a test, and accepts its findings. It works in any directory.
func (rep *Reporter) acceptCommand() string {
	in := rep.Test.Recorded()
	flags := slices.DeleteFunc(in.Args[2:], func(arg string) bool { return arg == "-count=1" })
	in.Args = append([]string{"faultline", "test", "--accept"}, flags...)
	for _, setting := range rep.Env {
		name, _, _ := strings.Cut(strings.TrimPrefix(setting, env.Prefix), "=")
		if slices.Contains([]string{"BUDGET", "SEEDS", "BASE_SEED", "SITES", "MAX_DELAY", "ARTIFACTS"}, name) {
			in.Env = append(in.Env, setting)
		}
	}
	return in.String()
}

// caveats returns the lines that say why there may be more to find.
func caveats(all *artifact.Findings) []string {
	lines := progressLines(all.Tried, all.RunsLeft, all.Progress)
	for _, warning := range all.Warnings {
		lines = append(lines, "WARNING: "+brief(warning))
		if warning.Replay != "" {
			lines = append(lines, replayLabel+warning.Replay)
		}
	}
	return lines
}

// findingRows returns a table with the number, the harm, the location and the title of each finding.
func findingRows(findings []artifact.Finding) (rows []string) {
	const gap = 2
	numberWidth, harmWidth, placeWidth := len(strconv.Itoa(len(findings))), 0, 0
	for _, f := range findings {
		harmWidth = max(harmWidth, len(f.Harm)+gap)
		if f.Place() != "" {
			placeWidth = max(placeWidth, utf8.RuneCountInString(f.Place())+gap)
		}
	}
	for _, f := range findings {
		head := fmt.Sprintf("  %*d  %-*s%-*s", numberWidth, f.Number, harmWidth, f.Harm, placeWidth, f.Place())
		indent := strings.Repeat(" ", utf8.RuneCountInString(head))
		width := max(screenWidth-len(indent), narrowestTitle)
		title := human.Shorten(f.Title, titleLines*width)
		if len(f.Related) > 0 {
			title += fmt.Sprintf(" [+%d related]", len(f.Related))
		}
		rows = append(rows, hanging(head, indent, title, len(indent)+width)...)
	}
	return rows
}

// hanging breaks a text between its words. The first line begins with head, and the others with indent.
func hanging(head, indent, text string, width int) (lines []string) {
	line := head
	for i, word := range strings.Fields(text) {
		switch {
		case i == 0:
			line += word
		case utf8.RuneCountInString(line+word) < width:
			line += " " + word
		default:
			lines, line = append(lines, line), indent+word
		}
	}
	return append(lines, line)
}
