package state

import (
	"html"
	"iter"
	"strings"
)

// token is a tag of an HTML or XML page, or what is between two tags.
type token struct {
	source     string
	name       string // of a tag, in lower case; empty for text and comments
	isEnd      bool
	attributes map[string]string // as in the source, with character references
}

const spaces = " \t\r\n\f"

// tokensOf splits a page as a browser does. The sources of the tokens add up to the page, however broken it is.
// encoding/xml cannot do that: even its lenient mode stops at scripts, at href=/a and at @click="a < b".
func tokensOf(page string) iter.Seq[token] {
	return func(yield func(token) bool) {
		var t token
		for rest := page; rest != ""; rest = rest[len(t.source):] {
			if t.beginsRawText() {
				t = token{source: beforeEndTag(rest, t.name)}
			} else {
				t = firstToken(rest)
			}
			if !yield(t) {
				return
			}
		}
	}
}

func (t token) isEmptyElement() bool { return strings.HasSuffix(t.source, "/>") }

// beginsRawText reports whether the token begins an element that has no tags in it.
func (t token) beginsRawText() bool {
	return !t.isEnd && !t.isEmptyElement() && (t.name == "script" || t.name == "style" || t.name == "textarea")
}

func beforeEndTag(text, name string) string {
	end := "</" + name
	for i := range len(text) - len(end) {
		if text[i] == '<' && strings.EqualFold(text[i:i+len(end)], end) {
			return text[:i]
		}
	}
	return text
}

func firstToken(text string) token {
	through := func(end string) token {
		_, rest, _ := strings.Cut(text, end)
		return token{source: text[:len(text)-len(rest)]}
	}
	name, isEnd := strings.CutPrefix(text[1:], "/")
	switch {
	case strings.HasPrefix(text, "<!--"):
		return through("-->")
	case strings.HasPrefix(text, "<![CDATA["):
		return through("]]>")
	case text[0] == '<' && name != "" && isLetter(name[0]):
		name, rest := cutBefore(name, spaces+"/>")
		attributes, rest := cutAttributes(rest)
		return token{text[:len(text)-len(rest)], strings.ToLower(name), isEnd, attributes}
	}
	_, rest := cutBefore(text[1:], "<")
	return token{source: text[:len(text)-len(rest)]}
}

// cutAttributes reads a tag from after its name through its end.
func cutAttributes(text string) (attributes map[string]string, rest string) {
	attributes, rest = map[string]string{}, text
	for {
		if rest = strings.TrimLeft(rest, spaces+"/"); rest == "" || rest[0] == '>' {
			return attributes, strings.TrimPrefix(rest, ">")
		}
		var name, value string
		name, rest = cutBefore(rest, spaces+"/>=")
		if after, hasValue := strings.CutPrefix(strings.TrimLeft(rest, spaces), "="); hasValue {
			rest = strings.TrimLeft(after, spaces)
			if strings.HasPrefix(rest, `"`) || strings.HasPrefix(rest, "'") {
				value, rest, _ = strings.Cut(rest[1:], rest[:1])
			} else {
				value, rest = cutBefore(rest, spaces+">")
			}
		}
		attributes[strings.ToLower(name)] = value
	}
}

// FormValue returns the value of the first input of an HTML page that has a name, or the content of such a meta tag.
func FormValue(page []byte, name string) (string, bool) {
	for t := range tokensOf(string(page)) {
		switch {
		case html.UnescapeString(t.attributes["name"]) != name:
		case t.name == "input":
			return html.UnescapeString(t.attributes["value"]), true
		case t.name == "meta":
			return html.UnescapeString(t.attributes["content"]), true
		}
	}
	return "", false
}
