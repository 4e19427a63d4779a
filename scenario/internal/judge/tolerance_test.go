package judge

import (
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"
)

func TestManualListsAllTolerances(t *testing.T) {
	const page, heading = "../../../docs/reference/scenarios.md", "| what a correct service may do | why | a pass prints |\n|---|---|---|\n"
	text, err := os.ReadFile(page)
	if errors.Is(err, os.ErrNotExist) {
		t.Skip("only a clone has the manual")
	} else if err != nil {
		t.Fatal(err)
	}
	var rows []string
	for _, row := range tolerances {
		rows = append(rows, fmt.Sprintf("| %s | %s | a %s |", row.what, row.reason, row.severity))
	}
	before, rest, _ := strings.Cut(string(text), heading)
	_, after, _ := strings.Cut(rest, "\n\n")
	want := before + heading + strings.Join(rows, "\n") + "\n\n" + after
	if os.Getenv("UPDATE_GOLDEN") != "" {
		if err := os.WriteFile(page, []byte(want), 0o600); err != nil {
			t.Fatal(err)
		}
	} else if string(text) != want {
		t.Errorf("the table in %s is out of date; run this test with UPDATE_GOLDEN=1", page)
	}
}
