package kv

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// TestQuotedOutput compares the output that the manual quotes with what a
// planted bug prints. The docs lane of .ci/run asks for it; elsewhere
// it is skipped, because shrinking gets less far on a busy machine.
func TestQuotedOutput(t *testing.T) {
	if os.Getenv("END_TO_END") == "" {
		t.Skip("END_TO_END=1 compares the quoted output in the manual with a run on this machine")
	}
	unsetFaultline(t)
	// The shrinker keeps a smaller schedule that it finds in an earlier artifact of the seed.
	t.Setenv("FAULTLINE_ARTIFACTS", t.TempDir())
	t.Setenv("FAULTLINE_SHRINK", "3m") // enough also on a busy machine
	printed := runPlanted(t, "AckBeforeSync")
	for _, name := range []string{"report.txt"} {
		data, err := os.ReadFile(filepath.Join(artifactLine.FindStringSubmatch(printed)[1], name))
		if err != nil {
			t.Fatal(err)
		}
		printed += string(data)
	}
	lines := strings.Split(buildFlags.ReplaceAllString(printed, "go test -count=1"), "\n")
	for _, page := range []string{"../../failures.md"} {
		quoted := quotedOutput(t, page)
		if len(quoted) < 5 {
			t.Errorf("%s quotes only %q", page, quoted)
		}
		for _, quote := range quoted {
			if !slices.ContainsFunc(lines, func(line string) bool { return matchesQuote(quote, line) }) {
				t.Errorf("%s is out of date: the output has no line %q", page, quote)
			}
		}
	}
}

// quotedOutput returns the lines of the page's code blocks that have no language.
func quotedOutput(t *testing.T, page string) (lines []string) {
	t.Helper()
	text, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	const fence = "```"
	inBlock, isOutput := false, false
	for line := range strings.Lines(string(text)) {
		line = strings.TrimSpace(line)
		switch {
		case strings.HasPrefix(line, fence):
			inBlock = !inBlock
			isOutput = inBlock && line == fence
		case isOutput && line != "" && line != "…":
			lines = append(lines, line)
		}
	}
	return lines
}

var (
	elapsed    = regexp.MustCompile(` in [\d.]+m?s,`)
	buildFlags = regexp.MustCompile(`go test (-\S+ )+-count=1`) // such as -race
)

// matchesQuote reports whether line ends with the quote, in which … stands for any text.
func matchesQuote(quote, line string) bool {
	pattern := regexp.QuoteMeta(elapsed.ReplaceAllString(quote, " in …,"))
	pattern = strings.ReplaceAll(pattern, "…", ".*") + "$"
	return regexp.MustCompile(pattern).MatchString(strings.TrimSpace(line))
}
