// Package state compares what the reads of a scenario answer. A [Mask] learns from runs without faults which fields
// vary by themselves, and leaves them out.
package state

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"math"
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
	Values  map[string]string // that the steps have saved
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
	Read  string
	Path  string // such as "orders[].state"; empty for the whole answer
	Label string // of a number or a time within a text; empty for the whole value
}

// someWords is the label for the random words of a text.
const someWords = "some words"

func (f Field) String() string {
	switch {
	case f.Label == someWords && f.isLine():
		return someWords + " in " + f.Read
	case f.Label == someWords:
		return fmt.Sprint(someWords, " of ", f.at(""))
	case f.Label != "" && f.isLine():
		return fmt.Sprintf("%q in %s", f.Label, f.Read)
	case f.Label != "":
		return fmt.Sprintf("%q of %v", f.Label, f.at(""))
	case f.Path == "":
		return "the answer to " + f.Read
	case f.Path == "[]":
		return "an item of " + f.Read
	}
	return f.Path + " in " + f.Read
}

func (f Field) isLine() bool { return f.Path == "" || f.Path == "[]" }

func (f Field) at(label string) Field { return Field{f.Read, f.Path, label} }

func (f Field) member(name string) Field {
	if f.Path != "" {
		name = "." + name
	}
	return Field{Read: f.Read, Path: f.Path + name}
}

func (f Field) items() Field { return Field{Read: f.Read, Path: f.Path + "[]"} }

// Overlaps reports whether two fields are the same, or one contains the other.
func (f Field) Overlaps(g Field) bool { return f.contains(g) || g.contains(f) }

func (f Field) contains(g Field) bool {
	if f.Label != "" {
		return f == g
	}
	rest, ok := strings.CutPrefix(g.Path, f.Path)
	return f.Read == g.Read && ok && (f.Path == "" || rest == "" || rest[0] == '.' || rest[0] == '[')
}

// isNamed reports whether a name stands for the field: the end of its path, the word before a number in a text, or its
// whole text.
func (f Field) isNamed(name string) bool {
	if f.Label != "" {
		return name == f.String() || strings.Contains(" "+strings.ReplaceAll(f.Label, ":", ""), " "+name+" "+blank)
	}
	return name == f.String() || f.Path != "" && strings.HasSuffix("."+f.Path, "."+name)
}

// Parse returns the value of an answer. JSON becomes maps, slices, strings, booleans and [json.Number]. Other text
// becomes a string, or a list of its lines.
func Parse(body []byte) any { return parse([]byte(withLineBreaks(string(body)))) }

func parse(body []byte) any {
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
		lines = append(lines, parse(bytes.TrimSuffix(line, []byte("\n"))))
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
		for _, key := range tellingKeysOf(v) {
			if kindOf(v[key]) != empty {
				parts = append(parts, fmt.Sprintf("%s: %s", key, Show(v[key])))
			}
		}
		return "{" + human.Shorten(strings.Join(parts, ", "), longest) + "}"
	}
	return textOf(value)
}

// tellingKeysOf returns the keys of an object. A large object is cut off, so its short strings come first: they tend to
// name it.
func tellingKeysOf(object map[string]any) []string {
	const few = 5
	rank := func(key string) int {
		if text, isString := object[key].(string); isString && len(object) > few {
			return len(text)
		}
		return math.MaxInt
	}
	return slices.SortedStableFunc(slices.Values(keysOf(object)), func(a, b string) int { return rank(a) - rank(b) })
}
