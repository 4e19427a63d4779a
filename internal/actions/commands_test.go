package actions

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestDefuse(t *testing.T) {
	const text = "a::b ##[error]c\n\t::warning::d\r::stop-commands::e\x1b[2K"
	const plain = "a::b ##[error]c\n\t::warning::d\\x0d::stop-commands::e\\x1b[2K"
	const inJob = "a::b ##\\[error]c\n\t\\::warning::d\\x0d::stop-commands::e\\x1b[2K"
	for value, want := range map[string]string{"true": inJob, "": plain} {
		if t.Setenv("GITHUB_ACTIONS", value); Defuse(text) != want {
			t.Errorf("with GITHUB_ACTIONS=%s: got %q, want %q", value, Defuse(text), want)
		}
	}
}

func TestManyTestsStayWithinTheLimitOfASummary(t *testing.T) {
	j := Job{SummaryFile: filepath.Join(t.TempDir(), "summary")}
	for range 300 {
		if err := j.Summarize("TestA", []Finding{{Details: strings.Repeat("x", longestDetails)}}, ""); err != nil {
			t.Fatal(err)
		}
	}
	if text, _ := os.ReadFile(j.SummaryFile); len(text) > 1<<20 || strings.Count(string(text), "### TestA") != 300 {
		t.Errorf("the summary has %d bytes, or lacks a test", len(text))
	}
}
