package judge

import (
	"fmt"
	"strings"

	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/scenario/internal/state"
)

// Pins store the first line of a message, so that line cannot change. Reports show a headline in
// its place, and no file depends on the words of a headline.

// headed gives a failure its headline.
func (f *Failure) headed(format string, args ...any) *Failure {
	f.Headline = fmt.Sprintf(format, args...)
	return f
}

// leaving gives a failure a headline of its subject, a verb and its first wrong field, such as
// "two POST /pay at once leave total too low in GET /cart".
func (f *Failure) leaving(verb string) *Failure {
	return f.headed("%s %s %s", f.Subject, verb, f.wrongState())
}

// wrongState says how the first field is wrong. The result follows the verb "leave".
func (f *Failure) wrongState() string {
	if len(f.Fields) == 0 {
		return "a wrong state"
	}
	name, read := shortName(f.Fields[0]), shortRead(f.Fields[0].Read)
	if f.Outage != "" && f.Fields[0] == (state.Field{Read: f.Fields[0].Read}) {
		return read + " failing"
	}
	switch f.directionOf(f.Fields[0]) {
	case finding.Repeated:
		return "a duplicate in " + read
	case finding.Extra:
		return "an extra item in " + read
	case finding.Missing:
		return "an item missing from " + read
	case finding.TooHigh:
		return name + " too high in " + read
	case finding.TooLow:
		return name + " too low in " + read
	}
	return name + " wrong in " + read
}

// directionOf returns how a field is wrong, or "" unless it is wrong in exactly one way.
func (f *Failure) directionOf(field state.Field) (how string) {
	for _, d := range f.Deviations {
		if d.Field != field.String() {
			continue
		}
		if how != "" {
			return ""
		}
		how = d.How
	}
	return how
}

// shortName returns the name of a field without its path and its read.
func shortName(field state.Field) string {
	if name := field.Name(); name != field.String() {
		return name
	}
	return "data"
}

// shortRead returns the name of a read without its query.
func shortRead(read string) string {
	route, _, _ := strings.Cut(read, "?")
	return route
}

// status says in a word or two how a request has failed, such as "500".
func (a *Answer) status() string {
	if a.IsMissing() {
		return "no response"
	}
	if code, _, _ := strings.Cut(a.Problem, " "); strings.Trim(code, "0123456789") == "" {
		return code
	}
	return a.Problem
}
