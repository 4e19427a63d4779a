package state

import (
	"fmt"
	"strconv"
	"strings"
)

// Find returns the text of the string, number or boolean at a path. These paths are the same: items.0.id,
// items[0].id, .items[0].id, $.items[0].id, $['items'][0]['id'] and /items/0/id. The empty path is the whole value.
func Find(value any, path string) (text string, ok bool) {
	keys, err := splitPath(path)
	if member := childOf(value, memberStep(path)); member != nil { // such as "@odata.id"
		keys = []string{path}
	} else if err != nil {
		return "", false
	}
	for _, key := range keys {
		if r, isRecord := value.(record); isRecord {
			value = r.find(key)
			continue
		}
		items := itemsOf(value)
		value = childOf(value, memberStep(key))
		if i, err := strconv.Atoi(key); err == nil && i >= 0 && i < len(items) {
			value = items[i]
		}
	}
	if lines := itemsOf(value); len(keys) == 0 && len(lines) == 1 {
		value = lines[0]
	}
	return textOf(value), kindOf(value) == scalar
}

// CheckPath returns an error if [Find] does not support the syntax of a path.
func CheckPath(path string) error {
	_, err := splitPath(path)
	return err
}

// splitPath returns the keys and indexes of a path.
func splitPath(path string) (keys []string, err error) {
	if pointer, ok := strings.CutPrefix(path, "/"); ok { // RFC 6901
		for key := range strings.SplitSeq(pointer, "/") {
			if key == "*" {
				return nil, pathError(path, "a wildcard")
			}
			keys = append(keys, strings.NewReplacer("~1", "/", "~0", "~").Replace(key))
		}
		return keys, nil
	}
	rest := path
	if path == "$" || strings.HasPrefix(path, "$.") || strings.HasPrefix(path, "$[") {
		rest = path[1:]
	}
	for rest != "" {
		var key, unsupported string
		switch {
		case strings.HasPrefix(rest, ".."):
			unsupported = "a recursive descent"
		case rest[0] == '.':
			rest = rest[1:]
			continue
		case rest[0] == '[':
			key, rest, unsupported = cutBrackets(rest[1:])
		default:
			key, rest, unsupported = cutName(rest)
		}
		if unsupported != "" {
			return nil, pathError(path, unsupported)
		}
		keys = append(keys, key)
	}
	return keys, nil
}

func pathError(path, unsupported string) error {
	return fmt.Errorf("the path %q has %s, which is not supported; name one value, such as %q",
		path, unsupported, "items[0].id")
}

// cutName reads a key up to the next dot or bracket.
func cutName(text string) (key, rest, unsupported string) {
	key, rest = cutBefore(text, ".[")
	switch {
	case key == "*":
		unsupported = "a wildcard"
	case strings.HasPrefix(key, "#("), strings.Contains(key, " | "):
		unsupported = "a filter"
	}
	return key, rest, unsupported
}

// cutBrackets reads the index or the quoted key that follows an opening bracket.
func cutBrackets(text string) (key, rest, unsupported string) {
	quote := ""
	if strings.HasPrefix(text, `"`) || strings.HasPrefix(text, "'") {
		quote = text[:1]
	}
	key, rest, isClosed := strings.Cut(text[len(quote):], quote+"]")
	switch {
	case !isClosed:
		unsupported = "an unclosed bracket"
	case quote != "":
	case key == "", key == "*":
		unsupported = "a wildcard"
	case strings.ContainsAny(key, "?=("):
		unsupported = "a filter"
	case strings.ContainsAny(key, ":,"):
		unsupported = "a range of items"
	case key[0] == '-':
		unsupported = "a negative index"
	}
	return key, rest, unsupported
}

// cutBefore splits a text before the first of some characters, or at its end.
func cutBefore(text, chars string) (before, rest string) {
	if i := strings.IndexAny(text, chars); i >= 0 {
		return text[:i], text[i:]
	}
	return text, ""
}
