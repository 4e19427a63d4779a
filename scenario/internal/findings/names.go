package findings

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/mask"
	"github.com/hmdsefi/faultline/internal/runner/source"
	"github.com/hmdsefi/faultline/kernel"
)

// stepLabel shortens the ID of a step to its first line and a digest. The rest is a body, which can be long or secret.
func stepLabel(id string) string {
	request, body, _ := strings.Cut(id, "\n")
	if body == "" {
		return request
	}
	return fmt.Sprintf("%s%s%06x", request, finding.BodyMark, kernel.KeyOf(body)&0xffffff)
}

// value matches a UUID, or a word with a digit. Those differ from run to run in errors and in the names of files.
var value = regexp.MustCompile(`[[:xdigit:]]{8}(-[[:xdigit:]]{4,12}){4}|[[:alnum:]]*\d[[:alnum:]]*`)

func withoutValues(text string) string { return value.ReplaceAllString(text, mask.Value) }

// withoutIDs masks only long values, so that names such as "v2.sqlite3" stay.
func withoutIDs(text string) string {
	const shortestID = 8
	return value.ReplaceAllStringFunc(text, func(word string) string {
		if len(word) < shortestID {
			return word
		}
		return mask.Value
	})
}

// withoutNumbers gives all replicas one name.
func withoutNumbers(node string) string { return strings.TrimRight(node, "-0123456789") }

// anyPlace matches a source line.
var anyPlace = regexp.MustCompile(`\S+\.go:\d+`)

// lastPlace matches a source line at the end of a text.
var lastPlace = regexp.MustCompile(`\S+\.go:(\d+)$`)

// stableOutage returns an outage without what other runs or unrelated edits change. A line is named by its code and the
// first line of its function. It keeps its number if the source cannot be read, because two lines are two outages.
func stableOutage(outage string, fileOf func(place string) string) string {
	place := lastPlace.FindString(outage)
	before, lines := withoutValues(strings.TrimSuffix(outage, place)), source.LinesUpTo(place, fileOf)
	if lines == nil {
		return before + place
	}
	code := lines[len(lines)-1]
	depth := func(line string) int { return len(line) - len(strings.TrimLeft(line, " \t")) }
	for _, line := range slices.Backward(lines) {
		if depth(line) < depth(code) && (strings.HasPrefix(line, "func ") || strings.Contains(line, "func(")) {
			code += " in " + strings.TrimRight(line, " {\r")
			break
		}
	}
	return before + strings.Join(strings.Fields(code), " ")
}
