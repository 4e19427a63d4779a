package diagnose

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/mask"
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
	before, lines := withoutValues(strings.TrimSuffix(outage, place)), sourceUpTo(place, fileOf)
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

// declaration matches the first line of a function or a method.
var declaration = regexp.MustCompile(`^func (?:\([^)]*\) )?([^(\[]+)`)

// functionAt returns the name of the function around a place, as a call site has it, or "".
func functionAt(place string, fileOf func(place string) string) string {
	for _, line := range slices.Backward(sourceUpTo(place, fileOf)) {
		if m := declaration.FindStringSubmatch(line); m != nil {
			return m[1]
		}
	}
	return ""
}

// sourceUpTo returns the lines of a file up to a place such as store.go:17, or nil if they cannot be read.
func sourceUpTo(place string, fileOf func(place string) string) []string {
	m := lastPlace.FindStringSubmatch(place)
	if m == nil {
		return nil
	}
	number, _ := strconv.Atoi(m[1]) // no file has line 0
	text, err := os.ReadFile(fileOf(place))
	lines := strings.Split(string(text), "\n")
	if err != nil || number < 1 || number > len(lines) {
		return nil
	}
	return lines[:number]
}
