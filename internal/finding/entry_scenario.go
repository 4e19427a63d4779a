package finding

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/kernel"
)

// An entry covers only the symptoms that were seen. These failures stay red:
//
//   - a field that the entry does not list, or that is wrong in another way;
//   - an outage with another error, or after a fault in another step;
//   - a shutdown that drops another request;
//   - a failure that needs a milder fault, or a harsher fault and another cause, such as a missing sync;
//   - a SQL statement of a new step that is sent twice.
//
// These stay green, so an entry can hide them:
//
//   - a second bug that makes the same field of the same step wrong in the same way;
//   - a second outage with the same response in the same step, unless the program exits or a SQL statement fails;
//   - the same symptom after a harsher fault, or from a new step in the same code. A sweep can still report that step,
//     because its random faults do not show which code has failed.
//
// The parts "repeated", "extra" and "missing" name lists with copies of an item, with other items, or without an item.
// "too-high", "too-low" and "changed" name the other wrong fields. "lost" says that the step has had no effect, and "during"
// names the requests that were disturbed, if nothing but a response identifies an outage.

// The entry of a scenario's finding is its [Cause]. It has one of these forms:
//
//	TEST | trigger: race | promise "are serial" | steps "PUT /a" | too-low "x in GET /a" "y in GET /a"
//	TEST | trigger: race | root "database is locked on app"
//	TEST | trigger: kill | outage "GET /a: #" | error "the index is damaged" | exit "log.Fatal(err) in func main()"
//	TEST | trigger: shutdown | outage "the shutdown of signal.Notify(c) in func main()" | harms "POST /a gets 500"
//	TEST | trigger: power loss | unsynced "shelf.db on app"

const triggerField = "trigger: "

// Corrupt is the outage of a cause with unsynced files, if nothing more is known of it.
const Corrupt = "corrupt"

// Accepts reports whether an entry of faultline.accepted hides a failure. It must cover the failure, and must not leave
// open what is wrong in it.
func (c Cause) Accepts(failure Cause) bool { return c.Covers(failure) && !c.leavesOpenHarmOf(failure) }

// Covers reports whether a recorded cause explains a failure, and has all that is wrong in it. A part that the cause
// lacks stands for any value.
func (c Cause) Covers(other Cause) bool {
	switch {
	case !c.Explains(other):
		return false
	case c.Root != "":
		return c.Root == other.Root
	case len(c.Unsynced) > 0:
		return !slices.ContainsFunc(other.Unsynced, func(lost File) bool {
			return !slices.ContainsFunc(c.Unsynced, func(f File) bool { return f.IsName == lost.IsName })
		})
	case !includes(c.Allowed(other), other.Fields), !permits(c.Harmed, other.Harmed), !permits(c.During, other.During):
		return false
	case c.Outage != "" || other.Outage != "": // an error can say little, so a race does not stand for a fault
		return c.hasOutageOf(other) && (c.Trigger != Race || other.Trigger == Race)
	}
	return agree(c.Fields, other.Fields) && (c.hasPromise(other.Promise) || c.isAlwaysWrong())
}

// permits reports whether a list of an entry has all items of a failure. An entry without the list permits any items.
func permits(listed, items []string) bool { return len(listed) == 0 || includes(listed, items) }

// leavesOut reports whether an entry lacks such a list, although a failure has it.
func leavesOut(listed, items []string) bool { return len(listed) == 0 && len(items) > 0 }

// IsTooBroadFor reports whether an entry is about a failure, but says too little to accept it.
func (c Cause) IsTooBroadFor(failure Cause) bool {
	if c.IsOfFields() && len(c.Fields) == 0 && len(failure.Fields) > 0 {
		failure.Fields, failure.Deviations, failure.Outage = nil, nil, ""
		return c.Covers(failure)
	}
	return c.Covers(failure) && c.leavesOpenHarmOf(failure)
}

// leavesOpenHarmOf reports whether a cause that covers a failure would also cover the opposite harm,
// other requests, or another error of the program.
func (c Cause) leavesOpenHarmOf(failure Cause) bool {
	if c.Root != "" || len(c.Unsynced) > 0 {
		return false
	}
	hasOpposite := func(d kernel.Deviation) bool { return d.How != Changed && c.leavesOpen(d) }
	return c.Error == "" && failure.Error != "" ||
		leavesOut(c.Harmed, failure.Harmed) || leavesOut(c.During, failure.During) || slices.ContainsFunc(failure.Deviations, hasOpposite)
}

// With returns a cause that also covers another failure of its finding.
func (c Cause) With(other Cause) Cause {
	if len(c.Unsynced) > 0 {
		c.Unsynced = union(c.Unsynced, other.Unsynced)
	}
	if !overlap(c.Steps, other.Steps) && !c.isAlwaysWrong() {
		c.Steps = union(c.Steps, other.Steps)
	}
	if c.IsOfFields() && !c.isAlwaysWrong() && !c.hasPromise(other.Promise) {
		c.Also = append(slices.Clip(c.Also), other.Promise)
	}
	if c.Trigger == other.Trigger {
		c.Code = union(c.Code, other.Code)
	}
	c.Harmed, c.During = union(c.Harmed, other.Harmed), union(c.During, other.During)
	c.Deviations = c.deviationsWith(other)
	c.Fields = union(c.Fields, other.Fields)
	return c
}

func union[T comparable](a, b []T) []T {
	for _, x := range b {
		if !slices.Contains(a, x) {
			a = append(slices.Clip(a), x)
		}
	}
	return a
}

// mayShareEntry reports whether one entry for two failures would cover nothing unseen. An entry
// covers each of its fields in each of its steps.
func (c Cause) mayShareEntry(other Cause) bool {
	hasSameHarm := slices.Equal(c.Fields, other.Fields) && slices.Equal(c.Deviations, other.Deviations)
	return !c.IsOfFields() || c.isAlwaysWrong() || hasSameHarm || includes(other.Steps, c.Steps)
}

// Entries returns causes that accept some failures, and no other harm.
func Entries(causes []Cause) (entries []Cause) {
	for _, group := range GroupCauses(causes, func(c Cause) Cause { return c }) {
		entry := group[0]
		for _, c := range group[1:] {
			if wider := entry.With(c); entry.mayShareEntry(c) && wider.Accepts(c) && wider.Accepts(group[0]) {
				entry = wider
			}
		}
		entry.Code = nil
		entries = append(entries, entry)
		// A finding can also have a failure of another form, such as an outage, which needs its own entry.
		entries = append(entries, Entries(slices.DeleteFunc(group[1:], entry.Accepts))...)
	}
	return entries
}

// Signature returns the text of the entry for a test.
func (c Cause) Signature(test string) string {
	parts := []string{test, triggerField + c.Trigger.String()}
	add := func(key string, values ...string) {
		for _, v := range slices.Sorted(slices.Values(values)) {
			key += " " + strings.ReplaceAll(strconv.Quote(v), "|", `\x7c`)
		}
		if len(values) > 0 {
			parts = append(parts, key)
		}
	}
	switch {
	case c.Root != "":
		add("root", c.Root)
	case len(c.Unsynced) > 0:
		names := map[bool][]string{}
		for _, f := range c.Unsynced {
			names[f.IsName] = append(names[f.IsName], f.Name)
		}
		add("unsynced", names[false]...)
		add("unsynced-name", names[true]...)
		if c.IsCorruption() {
			parts = append(parts, Corrupt)
		}
	case c.Outage != "":
		add("outage", c.Outage)
		if c.Error != "" {
			add("error", c.Error)
		}
		if c.Exit != "" {
			add("exit", c.Exit)
		}
		add("harms", c.Harmed...)
		add("during", c.During...)
		c.addFields(add)
	default:
		add("promise", c.Promise)
		add("also", c.Also...)
		if c.IsLost {
			parts = append(parts, "lost")
		}
		add("steps", c.Steps...)
		c.addFields(add)
	}
	return strings.Join(parts, separator)
}

// addFields adds the parts of a signature that list the fields, by the way in which they are wrong.
func (c Cause) addFields(add func(key string, values ...string)) {
	fields := map[string][]string{}
	for _, field := range c.Fields {
		hows := c.directionsOf(field)
		if len(hows) == 0 {
			hows = []string{anyDirection}
		}
		for _, how := range hows {
			fields[how] = append(fields[how], field)
		}
	}
	for _, how := range append([]string{anyDirection}, directions...) {
		add(how, fields[how]...)
	}
}

// anyDirection begins the fields of an entry that may be wrong in all ways.
const anyDirection = "fields"

// IsCause reports whether the signature of an entry is that of a [Cause], and not that of a [RunEntry].
func IsCause(signature string) bool {
	_, rest, _ := strings.Cut(signature, separator)
	return strings.HasPrefix(rest, triggerField) && !strings.Contains(rest, needsField)
}

// ParseCause reads a signature for which [IsCause] holds.
func ParseCause(signature string) (Cause, error) {
	parts := strings.Split(signature, separator)
	name := strings.TrimPrefix(parts[1], triggerField)
	c := Cause{Trigger: Trigger(slices.Index(triggerNames, name))}
	if c.Trigger < 0 {
		return c, fmt.Errorf("%q cannot follow %q; use one of %q", Excerpt(name), triggerField, triggerNames)
	}
	for _, part := range parts[2:] {
		key, rest, _ := strings.Cut(part, " ")
		values, err := unquoteAll(rest)
		if err != nil {
			return c, err
		}
		switch key {
		case "unsynced", "unsynced-name":
			for _, name := range values {
				c.Unsynced = append(c.Unsynced, File{Name: name, IsName: key == "unsynced-name"})
			}
		case Corrupt:
			c.Outage = Corrupt
		case "root":
			c.Root = strings.Join(values, " ")
		case "outage":
			c.Outage = strings.Join(values, " ")
		case "promise":
			c.Promise = strings.Join(values, " ")
		case "also":
			c.Also = values
		case "lost":
			c.IsLost = true
		case "steps":
			c.Steps = values
		case "error":
			c.Error = strings.Join(values, " ")
		case "exit":
			c.Exit = strings.Join(values, " ")
		case "harms":
			c.Harmed = values
		case "during":
			c.During = values
		case anyDirection:
			c.Fields = union(c.Fields, values)
		case Repeated, Extra, Missing, TooHigh, TooLow, Changed:
			c.Fields = union(c.Fields, values)
			for _, field := range values {
				c.Deviations = append(c.Deviations, kernel.Deviation{Field: field, How: key})
			}
		default:
			return c, fmt.Errorf("%q is no part of a scenario's entry", Excerpt(key))
		}
	}
	return c, nil
}

// Excerpt returns as much of a wrong entry as an error quotes.
func Excerpt(text string) string {
	const longest = 200
	return human.Shorten(text, longest)
}

func unquoteAll(text string) (values []string, _ error) {
	for text = strings.TrimSpace(text); text != ""; text = strings.TrimSpace(text) {
		quoted, err := strconv.QuotedPrefix(text)
		if err != nil {
			return nil, fmt.Errorf("%q does not begin with a name in double quotes", Excerpt(text))
		}
		value, _ := strconv.Unquote(quoted) // QuotedPrefix has checked it
		values, text = append(values, value), text[len(quoted):]
	}
	return values, nil
}
