package state

import (
	"encoding/json"
	"slices"
	"strconv"
)

// record is a row of a database's answer.
type record struct{ names, values []string }

// Table returns the value of some rows, like [Parse] for their JSON. But their fields have the names that columnsOf
// returns. A row keeps its numbered fields if that is not one name for each value.
func Table(rows [][]string, columnsOf func(row []string) []string) any {
	items := make([]any, len(rows))
	for i, row := range rows {
		if names := columnsOf(row); len(names) == len(row) {
			items[i] = record{distinctNames(names), slices.Clone(row)}
			continue
		}
		members := map[string]any{}
		for n, value := range row {
			members[strconv.Itoa(n)] = value
		}
		items[i] = members
	}
	return items
}

// distinctNames gives a column its number if an earlier column has its name, as in a join.
func distinctNames(columns []string) (names []string) {
	for n, name := range columns {
		if slices.Contains(names, name) {
			name = strconv.Itoa(n)
		}
		names = append(names, name)
	}
	return names
}

// ByPosition returns the field with the number of its column in place of the name, such as "[].2 in items". A
// [Tolerance] and [NewMask] take both.
func (f Field) ByPosition() Field {
	numbered := Field{Read: f.Read}
	for _, s := range f.path.steps() {
		if s.kind == toColumn {
			s = memberStep(s.key)
		}
		s.name = ""
		numbered = numbered.then(s)
	}
	return numbered.at(f.label).of(f.item)
}

// find returns the value of the column that has a name or a number, or nil.
func (r record) find(key string) any {
	for n, name := range r.names {
		if key == name || key == strconv.Itoa(n) {
			return r.values[n]
		}
	}
	return nil
}

// members returns the record as an object, for a message.
func (r record) members() map[string]any {
	members := map[string]any{}
	for n, name := range r.names {
		members[name] = unquoted(r.values[n])
	}
	return members
}

// unquoted turns the text of a number into a number. A database answers with text only.
func unquoted(value any) any {
	if text := textOf(value); text != "" && (isDigit(text[0]) || text[0] == '-') && json.Valid([]byte(text)) {
		return json.Number(text)
	}
	return value
}
