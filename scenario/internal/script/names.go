package script

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// otherNames has the names of a step beside the name that reports show.
type otherNames struct {
	givenName    string // see [Step.Named]; may be empty
	NumberedName string // the request, with a number if an earlier step has the same request
}

// Named implements scenario.Step.Named.
func (s *Step) Named(name string) *Step {
	if strings.TrimSpace(name) == "" || strings.ContainsFunc(name, unicode.IsControl) || !utf8.ValidString(name) {
		s.of.mistake(s.Place, "%s cannot be named %q; give it a name of one line of text", s.Name, name)
	}
	s.givenName = name
	return s
}

// nameSteps gives each step an ID and a name of its own. Steps with the same request get numbers.
// A named step counts too, so naming one step renames no other step.
func nameSteps(steps []*Step) {
	ids, names := Numbering{}, Numbering{}
	named := map[string]*Step{}
	for _, step := range steps {
		step.ID, step.NumberedName = ids.Next(step.Name+"\n"+step.body), names.Next(step.Name)
		step.Name = cmp.Or(step.givenName, step.NumberedName)
		if other := named[step.Name]; other != nil && step.givenName+other.givenName != "" {
			step.of.mistake(step.Place, "the step at %s has the name %q too; rename one of them", other.Place, step.Name)
		}
		named[step.Name] = step
	}
}

// IsSubjectOf reports whether the name of a check begins with any name of the step.
func (s *Step) IsSubjectOf(check string) bool {
	names := []string{s.Name, s.NumberedName}
	return slices.ContainsFunc(names, func(name string) bool { return strings.HasPrefix(check, name+" ") })
}

// Renamer replaces the names of the steps in a text.
func (s *Scenario) Renamer(nameOf func(*Step) string) *strings.Replacer {
	longestFirst := func(a, b *Step) int { return len(b.Name) - len(a.Name) } // one name can begin another
	var changes []string
	for _, step := range slices.SortedStableFunc(slices.Values(s.Steps), longestFirst) {
		changes = append(changes, step.Name, nameOf(step))
	}
	return strings.NewReplacer(changes...)
}

func oneLine(text string) string { return strings.Join(strings.Fields(text), " ") }

// Numbering adds a number to each name that it has seen before.
type Numbering map[string]int

// Next returns a name, with a number unless it is new.
func (n Numbering) Next(name string) string {
	n[name]++
	if n[name] == 1 {
		return name
	}
	return fmt.Sprintf("%s #%d", name, n[name])
}
