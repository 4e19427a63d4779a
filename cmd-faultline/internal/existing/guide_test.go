package existing

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// The test of docs/databases.md fails as that page shows, and passes with the page's fix.
func TestDatabaseGuide(t *testing.T) {
	dir := databaseModule(t)
	page, err := os.ReadFile("../../../docs/databases.md")
	if err != nil {
		t.Fatal(err)
	}
	blocks := regexp.MustCompile("(?s)```text\n(--- FAIL: TestDeposits.*?)```.*?```go\n(.*?)```").FindSubmatch(page)
	if blocks == nil {
		t.Fatal("the page has no failure with a fix")
	}
	args := []string{"--with=postgres", "--schema=migrations", "--budget=1s", "./deposits"}
	result, out := run(t, dir, args...)
	for line := range strings.Lines(string(blocks[1])) {
		pattern := strings.ReplaceAll(regexp.QuoteMeta(strings.TrimSpace(line)), "…", ".*")
		if !result.Failed || !regexp.MustCompile(pattern).MatchString(out) {
			t.Fatalf("no failure has the line %q:\n%s", line, out)
		}
	}

	file := filepath.Join(dir, "deposits", "deposits_test.go")
	source, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	fixed := regexp.MustCompile(`(?s)func deposit.*?\n}\n`).ReplaceAllLiteral(source, blocks[2])
	if err := os.WriteFile(file, fixed, 0o600); err != nil {
		t.Fatal(err)
	}
	if result, out := run(t, dir, args...); result.Failed {
		t.Errorf("the test fails with the fix:\n%s", out)
	}
}
