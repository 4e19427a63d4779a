package shrinktable

import (
	"fmt"
	"os"
	"slices"
	"strings"
)

// sortedRow is a row of a table that is in the order of the rows' names.
type sortedRow interface {
	title() string
	line() string
}

// putSorted writes a row instead of the one of that name, and the sentence below the rows.
func putSorted[R sortedRow](tab Table, r R, head string, parse func(table string) ([]R, error), summary func([]R) string) error {
	before, table, after, err := tab.parts()
	if err != nil {
		return err
	}
	rows, err := parse(table)
	if err != nil {
		return fmt.Errorf("%s: %w", tab.Page, err)
	}
	if i := slices.IndexFunc(rows, func(old R) bool { return old.title() == r.title() }); i >= 0 {
		rows[i] = r
	} else {
		rows = append(rows, r)
	}
	slices.SortFunc(rows, func(a, b R) int { return strings.Compare(a.title(), b.title()) })
	text := head
	for _, r := range rows {
		text += r.line() + "\n"
	}
	return os.WriteFile(tab.Page, []byte(before+text+"\n"+summary(rows)+"\n"+after), 0o644)
}
