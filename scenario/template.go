package scenario

import (
	"encoding/json"
	"html"
	"net/url"
	"strings"
)

// escaper returns a value as it must be written after some text.
type escaper func(before, value string) string

// fill replaces each {{name}} in a text by its value. Double braces around anything but a name stay as they are.
func fill(text string, valueOf func(name string) string, escape escaper) string {
	var b strings.Builder
	for {
		start := strings.Index(text, "{{")
		if start < 0 {
			return b.String() + text
		}
		b.WriteString(text[:start])
		name, rest, isClosed := strings.Cut(text[start+2:], "}}")
		if isClosed && isName(name) {
			b.WriteString(escape(b.String(), valueOf(name)))
			text = rest
		} else {
			b.WriteByte('{')
			text = text[start+1:]
		}
	}
}

// isName reports whether a text can be the name of a value.
func isName(text string) bool {
	return text != "" && strings.Trim(strings.ToLower(text), "abcdefghijklmnopqrstuvwxyz0123456789_-") == ""
}

func looksLikeJSON(body string) bool {
	body = strings.TrimSpace(body)
	return strings.HasPrefix(body, "[") || strings.HasPrefix(body, "{") && !strings.HasPrefix(body, "{{")
}

// addressOf returns the URL of a request's target. A value at the start of the target is a link, such as a saved
// Location. It keeps its path and its query, and goes to the host of the base URL.
func addressOf(base, target string, valueOf func(name string) string) string {
	if u, err := url.Parse(base); err == nil && strings.HasPrefix(target, "{{") {
		u.Path = ""
		base = u.String()
	}
	return base + fill(target, valueOf, forTarget)
}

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
