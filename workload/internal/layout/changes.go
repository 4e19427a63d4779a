package layout

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Changes reads the responses of a stream. A change is a JSON object, a line of text, or a server-sent event.
type Changes struct {
	field    string
	position *regexp.Regexp
	value    *regexp.Regexp
}

// NewChanges returns a reader. field is the name of the position, and "" stands for the first number. prefix is a regular
// expression for the beginning of a value. All letters, digits and hyphens around it belong to the value.
func NewChanges(field, prefix string) Changes {
	position := `(?:^|[^\w-])(\d+)(?:$|[^\w-])`
	if field != "" {
		position = `\b` + regexp.QuoteMeta(field) + `\W{1,4}(\d+)`
	}
	return Changes{field, regexp.MustCompile(position), regexp.MustCompile(`[\w-]*` + prefix + `[\w-]*`)}
}

// Position returns the position in a text, or 0.
func (c Changes) Position(text string) int64 {
	found := c.position.FindStringSubmatch(text)
	if found == nil {
		return 0
	}
	at, _ := strconv.ParseInt(found[1], 10, 64)
	return at
}

// Records calls f for each line of a body, or for each of its server-sent events. It leaves out an unfinished record
// unless the body has ended properly.
func Records(body io.Reader, isEventStream bool, f func(record string)) error {
	lines, record := bufio.NewReader(body), ""
	for {
		line, err := lines.ReadString('\n')
		if err != nil && err != io.EOF {
			return err
		}
		if record += line; !isEventStream && (err == nil || line != "") || strings.TrimSpace(line) == "" && err == nil {
			f(record)
			record = ""
		}
		if err != nil {
			return nil
		}
	}
}

// Read calls deliver for each change in a record. A change with several values has the new one first.
func (c Changes) Read(record string, deliver func(position int64, value string)) {
	documents, isJSON := decode(record)
	if isJSON && c.field != "" && c.readNode(documents, deliver) {
		return
	}
	if value := c.value.FindString(record); value != "" {
		deliver(c.Position(record), value)
	}
}

// readNode delivers the innermost objects that have a position and a value. It reports whether there are any.
func (c Changes) readNode(node any, deliver func(int64, string)) (hasChanges bool) {
	children, _ := node.([]any)
	object, isObject := node.(map[string]any)
	for _, name := range slices.Sorted(maps.Keys(object)) {
		children = append(children, object[name])
	}
	for _, child := range children {
		if hasChanges = c.readNode(child, deliver) || hasChanges; hasChanges && isObject { // another field may have the previous value
			return true
		}
	}
	at, err := strconv.ParseInt(fmt.Sprint(object[c.field]), 10, 64)
	if hasChanges || err != nil {
		return hasChanges
	}
	text, _ := json.Marshal(object)
	value := c.value.FindString(string(text))
	if value != "" {
		deliver(at, value)
	}
	return value != ""
}
