package state

import (
	"encoding/json"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Parse returns the value of a decoded body. JSON becomes maps, slices, strings, booleans and [json.Number]. Other text
// becomes a string, or a list of its lines. Binary data becomes a string.
func Parse(body []byte) any {
	text := string(body)
	switch {
	case isPage(text):
		return parsePage(text)
	case isBinary(text) && !json.Valid([]byte(text)):
		return text
	}
	return parseText(text)
}

// isPage reports whether a text is HTML or XML. A message of Protocol Buffers can begin with the same bytes.
func isPage(text string) bool {
	return strings.HasPrefix(strings.TrimLeft(text, spaces), "<") && encodingOf([]string{text}) == asParsed
}

func isBinary(text string) bool {
	isControl := func(r rune) bool { return r < ' ' && !unicode.IsSpace(r) }
	return !utf8.ValidString(text) || strings.ContainsFunc(text, isControl)
}

func parseText(text string) any {
	if json.Valid([]byte(text)) {
		var value any
		decoder := json.NewDecoder(strings.NewReader(text))
		decoder.UseNumber()
		_ = decoder.Decode(&value) // it is valid
		return withRows(value, false)
	}
	if !strings.Contains(text, "\n") {
		return text
	}
	var lines []any
	for line := range strings.Lines(text) {
		lines = append(lines, parseText(strings.TrimSuffix(line, "\n")))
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
