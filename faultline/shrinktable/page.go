package shrinktable

import (
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
)

// row holds the cells of a line of a table, by the titles of their columns.
type row map[string]string

// number returns the number at the start of a cell. It returns 0 for a dash.
func (r row) number(column string) float64 {
	text, _, _ := strings.Cut(r[column], " ")
	n, _ := strconv.ParseFloat(text, 64)
	return n
}

// layout is a kind of table. Its first column, "bug", identifies a row.
type layout struct {
	columns []string
	summary func(rows []row) string // the text below the table
}

func markdown(cells []string) string { return "| " + strings.Join(cells, " | ") + " |\n" }

// line returns a row as it is written.
func (l layout) line(r row) string {
	var cells []string
	for _, column := range l.columns {
		cells = append(cells, r[column])
	}
	return markdown(cells)
}

// put replaces the row of a bug in the named table of a page, or appends the row. It rewrites the
// summary, and returns all rows.
func (l layout) put(page, name string, r row) ([]row, error) {
	data, err := os.ReadFile(page)
	if err != nil {
		return nil, err
	}
	start, end := "<!-- rows: "+name+" -->\n", "<!-- end: "+name+" -->\n"
	before, rest, started := strings.Cut(string(data), start)
	table, after, ended := strings.Cut(rest, end)
	if !started || !ended {
		return nil, fmt.Errorf("%s has no lines %q and %q", page, strings.TrimSpace(start), strings.TrimSpace(end))
	}
	rows, err := l.parse(table)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", page, err)
	}
	if i := slices.IndexFunc(rows, func(old row) bool { return old["bug"] == r["bug"] }); i >= 0 {
		rows[i] = r
	} else {
		rows = append(rows, r)
	}
	table = markdown(l.columns) + strings.Repeat("|---", len(l.columns)) + "|\n"
	for _, r := range rows {
		table += l.line(r)
	}
	return rows, os.WriteFile(page, []byte(before+start+table+"\n"+l.summary(rows)+"\n"+end+after), 0o644)
}

// parse returns the rows of a table, without its head.
func (l layout) parse(table string) (rows []row, err error) {
	for line := range strings.Lines(table) {
		// Older pages call the column "scripted" "by hand".
		isHeader := strings.Replace(line, "| by hand |", "| scripted |", 1) == markdown(l.columns)
		if isHeader || !strings.HasPrefix(line, "| ") {
			continue
		}
		cells := strings.Split(strings.Trim(line, "| \n"), " | ")
		if len(cells) != len(l.columns) {
			return nil, fmt.Errorf("not a row of the table: %s", line)
		}
		r := row{}
		for i, column := range l.columns {
			r[column] = cells[i]
		}
		rows = append(rows, r)
	}
	return rows, nil
}
