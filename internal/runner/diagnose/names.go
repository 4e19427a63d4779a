package diagnose

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/hmdsefi/faultline/internal/mask"
	"github.com/hmdsefi/faultline/kernel"
)

// stepLabel shortens the ID of a step to its first line and a digest. The rest is a body, which can be long or secret.
func stepLabel(id string) string {
	request, body, _ := strings.Cut(id, "\n")
	if body == "" {
		return request
	}
	return fmt.Sprintf("%s @%06x", request, kernel.KeyOf(body)&0xffffff)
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

// lastPlace matches a source line at the end of a text.
var lastPlace = regexp.MustCompile(`\S+\.go:(\d+)$`)

// stableOutage returns an outage without what other runs or unrelated edits change. A line is named by its code and the
// first line of its function. It keeps its number if the source cannot be read, because two lines are two outages.
func stableOutage(outage string, fileOf func(place string) string) string {
	m := lastPlace.FindStringSubmatch(outage)
	if m == nil {
		return withoutValues(outage)
	}
	place, before := m[0], withoutValues(strings.TrimSuffix(outage, m[0]))
	number, _ := strconv.Atoi(m[1]) // no file has line 0
	text, err := os.ReadFile(fileOf(place))
	lines := strings.Split(string(text), "\n")
	if err != nil || number < 1 || number > len(lines) {
		return before + place
	}
	code := lines[number-1]
	depth := func(line string) int { return len(line) - len(strings.TrimLeft(line, " \t")) }
	for _, line := range slices.Backward(lines[:number-1]) {
		if depth(line) < depth(code) && (strings.HasPrefix(line, "func ") || strings.Contains(line, "func(")) {
			code += " in " + strings.TrimRight(line, " {\r")
			break
		}
	}
	return before + strings.Join(strings.Fields(code), " ")
}
