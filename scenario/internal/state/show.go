package state

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/hmdsefi/faultline/human"
)

// longestShown is how many characters of a value a message has.
const longestShown = 120

// Show returns the beginning of a value, for a message.
func Show(value any) string {
	var parts []string
	switch v := value.(type) {
	case nil:
		return "absent"
	case string:
		return strconv.Quote(human.Shorten(v, longestShown))
	case problem:
		return string(v)
	case block:
		return Show(v.text())
	case record:
		return Show(v.members())
	case entry:
		return Show(v.value)
	case []any:
		for _, item := range v[:min(len(v), longestShown)] {
			parts = append(parts, Show(item))
		}
		return "[" + human.Shorten(strings.Join(parts, ", "), longestShown) + "]"
	case map[string]any:
		for _, key := range tellingKeysOf(v) {
			if kindOf(v[key]) != empty {
				parts = append(parts, fmt.Sprintf("%s: %s", key, Show(v[key])))
			}
		}
		return "{" + human.Shorten(strings.Join(parts, ", "), longestShown) + "}"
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
