// Package state compares what the reads of a scenario answer. A [Mask] learns from runs without faults which fields
// vary by themselves, and leaves them out.
package state

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/human"
)

// State is what all reads have answered at one time.
type State struct {
	Answers []Answer  // in the order of the reads
	Began   time.Time // when its run began, by the wall clock
	At      time.Time
}

// Answer is what one read has answered.
type Answer struct {
	Read    string
	Skipped bool   // the read needs a value that nobody has, so it matches any answer
	Problem string // such as "404 Not Found"; empty if the read has succeeded
	Detail  string // of the problem; it is shown, and not compared
	Value   any    // from [Parse]
}

// Field is a place in the answers of a read. The items of a list share their fields.
type Field struct {
	Read string
	Path string // such as "orders[].state"; empty for the whole answer
}

func (f Field) String() string {
	if f.Path == "" {
		return "the answer to " + f.Read
	}
	return f.Path + " in " + f.Read
}

func (f Field) member(name string) Field {
	if f.Path != "" {
		name = "." + name
	}
	return Field{f.Read, f.Path + name}
}

func (f Field) items() Field { return Field{f.Read, f.Path + "[]"} }

// Overlaps reports whether two fields are the same, or one contains the other.
func (f Field) Overlaps(g Field) bool { return f.contains(g) || g.contains(f) }

func (f Field) contains(g Field) bool {
	rest, ok := strings.CutPrefix(g.Path, f.Path)
	return f.Read == g.Read && ok && (f.Path == "" || rest == "" || rest[0] == '.' || rest[0] == '[')
}

// isNamed reports whether a name stands for the field: the end of its path, or its whole text.
func (f Field) isNamed(name string) bool {
	return name == f.String() || f.Path != "" && strings.HasSuffix("."+f.Path, "."+name)
}

// Parse returns the value of an answer. JSON becomes maps, slices, strings, booleans and [json.Number]. Other text
// becomes a string, or a list of its lines.
func Parse(body []byte) any {
	if json.Valid(body) {
		var value any
		decoder := json.NewDecoder(bytes.NewReader(body))
		decoder.UseNumber()
		_ = decoder.Decode(&value) // it is valid
		return withRows(value, false)
	}
	if !bytes.Contains(body, []byte("\n")) {
		return string(body)
	}
	var lines []any
	for line := range bytes.Lines(body) {
		lines = append(lines, Parse(bytes.TrimSuffix(line, []byte("\n"))))
	}
	return lines
}

// withRows turns each list in a list into an object with the keys 0, 1 and so on. Such a list is a row of a table,
// so the order of its values matters.
func withRows(value any, inList bool) any {
	switch v := value.(type) {
	case map[string]any:
		for _, key := range keysOf(v) {
			v[key] = withRows(v[key], false)
		}
	case []any:
		row := map[string]any{}
		for i := range v {
			v[i] = withRows(v[i], !inList)
			if inList {
				row[strconv.Itoa(i)] = v[i]
			}
		}
		if inList {
			return row
		}
	}
	return value
}

// Find returns the text of the string, number or boolean at a path such as "items.0.id". The empty path is the
// whole value.
func Find(value any, path string) (text string, ok bool) {
	for _, key := range strings.FieldsFunc(path, func(r rune) bool { return strings.ContainsRune(".[]", r) }) {
		list, _ := value.([]any)
		object, _ := value.(map[string]any)
		value = object[key]
		if i, err := strconv.Atoi(key); err == nil && i >= 0 && i < len(list) {
			value = list[i]
		}
	}
	if lines, ok := value.([]any); ok && path == "" && len(lines) == 1 {
		value = lines[0]
	}
	return textOf(value), kindOf(value) == scalar
}

// kind is the shape of a value.
type kind uint8

const (
	empty kind = iota // null, an absent member, or an empty string, list or object; encoders differ in those
	scalar
	list
	object
)

func kindOf(value any) kind {
	switch v := value.(type) {
	case nil:
	case []any:
		if len(v) > 0 {
			return list
		}
	case map[string]any:
		if len(v) > 0 {
			return object
		}
	default:
		if v != "" {
			return scalar
		}
	}
	return empty
}

func textOf(value any) string {
	switch v := value.(type) {
	case string:
		return v
	case json.Number:
		return string(v)
	case bool:
		return strconv.FormatBool(v)
	}
	return ""
}

// keysOf returns the sorted keys of all values that are objects.
func keysOf(values ...any) (keys []string) {
	for _, value := range values {
		members, _ := value.(map[string]any)
		keys = slices.AppendSeq(keys, maps.Keys(members))
	}
	slices.Sort(keys)
	return slices.Compact(keys)
}

func memberOf(value any, key string) any {
	members, _ := value.(map[string]any)
	return members[key]
}

// itemsOf returns the items of a list, or the members of an object.
func itemsOf(value any) []any {
	items, _ := value.([]any)
	for _, key := range keysOf(value) {
		items = append(items, memberOf(value, key))
	}
	return items
}

// Show returns the beginning of a value, for a message.
func Show(value any) string {
	const longest = 120
	var parts []string
	switch v := value.(type) {
	case nil:
		return "absent"
	case string:
		return strconv.Quote(human.Shorten(v, longest))
	case []any:
		for _, item := range v[:min(len(v), longest)] {
			parts = append(parts, Show(item))
		}
		return "[" + human.Shorten(strings.Join(parts, ", "), longest) + "]"
	case map[string]any:
		for _, key := range keysOf(v) {
			if kindOf(v[key]) != empty {
				parts = append(parts, fmt.Sprintf("%s: %s", key, Show(v[key])))
			}
		}
		return "{" + human.Shorten(strings.Join(parts, ", "), longest) + "}"
	}
	return textOf(value)
}
