//go:build amd64 || arm64

package linux_test

import (
	"cmp"
	"flag"
	"fmt"
	"maps"
	"os"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/simgo/internal/linux"
)

var update = flag.Bool("update", false, "rewrite the reference page from the table of system calls")

// callTable renders the table of system calls. Calls with the same level and note share a row.
func callTable() string {
	type group struct {
		level linux.Level
		note  string
	}
	groups := map[group][]string{}
	for _, row := range linux.Table() {
		if row.Name != "" {
			g := group{row.Level, row.Note}
			groups[g] = append(groups[g], row.Name)
		}
	}
	levels := map[linux.Level]string{linux.Full: "full", linux.Partial: "partial", linux.NoEffect: "no effect", linux.Fallback: "fallback", linux.Refused: "refused"}
	text := "| calls | support | note |\n|---|---|---|\n"
	for _, g := range slices.SortedFunc(maps.Keys(groups), func(a, b group) int {
		return cmp.Or(cmp.Compare(a.level-1, b.level-1), cmp.Compare(groups[a][0], groups[b][0])) // Refused, which is 0, comes last
	}) {
		slices.Sort(groups[g])
		text += fmt.Sprintf("| `%s` | %s | %s |\n", strings.Join(groups[g], "` `"), levels[g.level], g.note)
	}
	return text
}

// The reference page shows the table that answers the calls.
func TestReferencePage(t *testing.T) {
	const page, marker = "../../../docs/reference/syscalls.md", "<!-- The table is generated, see simgo/internal/linux. -->\n\n"
	if _, err := os.Stat("../../../go.work"); err != nil || runtime.GOARCH != "amd64" {
		t.Skip("the page is in the repository, and lists the calls of amd64")
	}
	old := string(must(os.ReadFile(page)))
	head, _, found := strings.Cut(old, marker)
	want := head + marker + callTable()
	switch {
	case !found:
		t.Fatalf("%s lacks the line %q", page, marker)
	case *update:
		check(os.WriteFile(page, []byte(want), 0o644))
	case old != want:
		t.Errorf("%s is out of date; run this test with -update", page)
	}
}

// A row that says "full" has a handler, and one that says "partial" says what is missing.
func TestRowsAreComplete(t *testing.T) {
	for _, row := range linux.Table() {
		if row.Level != linux.Refused && row.Run == nil || row.Level == linux.Partial && row.Note == "" {
			t.Errorf("%s has level %d, a handler: %v, and the note %q", row.Name, row.Level, row.Run != nil, row.Note)
		}
	}
}
