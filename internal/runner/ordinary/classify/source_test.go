package classify

import (
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/internal/finding"
)

func TestMarksTellEqualLinesApart(t *testing.T) {
	check := func(call string) string { return "\terr = " + call + "\n\tif err != nil {\n\t\tt.Fatal(err)\n\t}\n" }
	mark := func(body string, at int) string {
		return markOf(strings.Split("func TestA(t *testing.T) {\n"+body, "\n"), at)
	}
	recorded, inserted := mark(check("save()"), 3), check("open()")+check("save()")
	if !finding.SameMark(recorded, mark(inserted, 7)) {
		t.Error("an equal check above changes the mark")
	}
	if finding.SameMark(recorded, mark(inserted, 3)) {
		t.Error("the new check has the mark of the old check")
	}
	if !finding.SameMark(mark(inserted, 7), mark(check("open()")+check("save(ctx)"), 7)) {
		t.Error("an edit of the call changes the mark")
	}
}
