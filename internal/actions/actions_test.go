package actions

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestAnnotate(t *testing.T) {
	job := Job{Workspace: t.TempDir()}
	var out strings.Builder
	job.Annotate(&out, []Finding{
		{Kind: "panic", Test: "TestA/x::y", Title: "100%\n::notice::", File: filepath.Join(job.Workspace, "a,b", "c.go"), Line: 7},
		{Kind: "hang", Test: "TestB", Title: "in a library", File: filepath.Join(t.TempDir(), "pool.go"), Line: 1},
		{Kind: "outage", Test: "TestC", Title: "nowhere"},
	})
	const want = `::error file=a%2Cb/c.go,line=7,title=panic in TestA/x%3A%3Ay::100%25%0A::notice::
::error title=hang in TestB::in a library
::error title=outage in TestC::nowhere
`
	if out.String() != want {
		t.Errorf("got:\n%swant:\n%s", &out, want)
	}
}

func TestSummaryKeepsTextAsText(t *testing.T) {
	job := Job{SummaryFile: filepath.Join(t.TempDir(), "summary")}
	found := Finding{Kind: "panic", Test: "Test<b>", Title: "GET /a|*b*", Details: "```\n# big"}
	for _, heading := range []string{"first", "second"} {
		if err := job.Summarize(heading, []Finding{found}, ""); err != nil {
			t.Fatal(err)
		}
	}
	got, err := os.ReadFile(job.SummaryFile)
	for _, want := range []string{
		"### first\n", "### second\n", "GET /a&#124;&#42;b&#42;", "Test&#60;b&#62;", "````text\n```\n# big\n````\n",
	} {
		if !strings.Contains(string(got), want) {
			t.Errorf("the summary lacks %q (%v):\n%s", want, err, got)
		}
	}
}
