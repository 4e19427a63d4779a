package script

import (
	"encoding/json"
	"html"
	"maps"
	"net/url"
	"slices"
	"strings"
)

// escaper returns a value as it must be written after some text.
type escaper func(before, value string) string

// filler fills the placeholders of one request.
type filler struct {
	valueOf func(name string) string
	// isValue says whether {{ name }} and {{.name}} stand for a value too. A body can also hold a template of the service.
	isValue func(name string) bool
}

// fill replaces each {{name}} in a text by its value. Double braces around anything else stay as they are.
func (f filler) fill(text string, escape escaper) string {
	var b strings.Builder
	for {
		start := strings.Index(text, "{{")
		if start < 0 {
			return b.String() + text
		}
		b.WriteString(text[:start])
		if name, rest, ok := f.cutPlaceholder(text[start:]); ok {
			b.WriteString(escape(b.String(), f.valueOf(name)))
			text = rest
		} else {
			b.WriteByte('{')
			text = text[start+1:]
		}
	}
}

// cutPlaceholder returns the name in the placeholder at the start of a text, and the text after it.
func (f filler) cutPlaceholder(text string) (name, rest string, ok bool) {
	text, isOpened := strings.CutPrefix(text, "{{")
	written, rest, isClosed := strings.Cut(text, "}}")
	name = strings.TrimPrefix(strings.TrimSpace(written), ".")
	return name, rest, isOpened && isClosed && IsName(name) && (name == written || f.isValue(name))
}

// fillForm returns a copy of a form, with the values in place.
func (f filler) fillForm(form url.Values) url.Values {
	filled := url.Values{}
	for _, name := range slices.Sorted(maps.Keys(form)) {
		for _, value := range form[name] {
			filled.Add(f.fill(name, asItIs), f.fill(value, asItIs))
		}
	}
	return filled
}

// IsName reports whether a text can be the name of a value.
func IsName(text string) bool {
	return text != "" && strings.Trim(strings.ToLower(text), "abcdefghijklmnopqrstuvwxyz0123456789_-") == ""
}

func looksLikeJSON(body string) bool {
	body = strings.TrimSpace(body)
	return strings.HasPrefix(body, "[") || strings.HasPrefix(body, "{") && !strings.HasPrefix(body, "{{")
}

// forTarget escapes a value in a path or a query. A value at the start is a link, which keeps its path and its query.
func forTarget(before, value string) string {
	switch {
	case before == "":
		if link, err := url.Parse(value); err == nil {
			value = link.RequestURI()
		}
		return "/" + strings.TrimPrefix(value, "/")
	case strings.Contains(before, "?"):
		return url.QueryEscape(value)
	}
	return url.PathEscape(value)
}

func asItIs(_, value string) string  { return value }
func forForm(_, value string) string { return url.QueryEscape(value) }
func forXML(_, value string) string  { return html.EscapeString(value) }

// forJSON escapes a value within a string. Elsewhere a number or a boolean stays as it is, and other text gets quotes.
func forJSON(before, value string) string {
	quoted, _ := json.Marshal(value) // a string has JSON
	unescaped := strings.NewReplacer(`\\`, "", `\"`, "").Replace(before)
	switch inString := strings.Count(unescaped, `"`)%2 == 1; {
	case inString:
		return string(quoted[1 : len(quoted)-1])
	case json.Valid([]byte(value)) && !strings.ContainsAny(value, `"[{n`):
		return value
	}
	return string(quoted)
}
