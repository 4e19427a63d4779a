package state

import (
	"maps"
	"slices"
	"strings"
	"unicode"
)

// Marks has the members with which a JSON object says that its request has succeeded, such as "success": true.
type Marks map[string]any

// ScalarsOf returns the members of a JSON object that can be marks. It returns nil for other bodies.
func ScalarsOf(body []byte) Marks {
	members, _ := Parse(body).(map[string]any)
	maps.DeleteFunc(members, func(_ string, value any) bool { return kindOf(value) != scalar })
	return members
}

// LostIn returns the name of the first mark that a body lacks, or "".
func (m Marks) LostIn(body []byte) string {
	if len(m) == 0 {
		return ""
	}
	got := ScalarsOf(body)
	for _, name := range slices.Sorted(maps.Keys(m)) {
		if got[name] != m[name] {
			return name
		}
	}
	return ""
}

// KeepThoseOf drops the marks that a successful body lacks.
func (m Marks) KeepThoseOf(body []byte) {
	got := ScalarsOf(body)
	maps.DeleteFunc(m, func(name string, value any) bool { return got[name] != value })
}

// DropData drops the members that are data of the service, and no marks. request is the text of the request. states has what
// the reads show before each step, and step is the index of the request. DropData reports whether the remaining marks are an
// envelope: the reads have them even before the step.
func (m Marks) DropData(request string, states []*State, step int) (isEnvelope bool) {
	maps.DeleteFunc(m, func(name string, value any) bool {
		text, isText := value.(string)
		isInput := isText && strings.Contains(request, text) || strings.Contains(request, `"`+name+`"`)
		return isInput || changesInReads(name, value, states)
	})
	envelope := maps.Clone(m)
	maps.DeleteFunc(envelope, func(name string, value any) bool { return !wrapsRead(name, value, states[step]) })
	maps.DeleteFunc(m, func(name string, value any) bool {
		if len(envelope) > 0 {
			return envelope[name] == nil
		}
		return !mayAffirm(value) || isPartOfItem(name, value, states)
	})
	return len(envelope) > 0
}

// mayAffirm reports whether a value is true or a word. A number, a text with digits and false are usually data.
func mayAffirm(value any) bool {
	if flag, isFlag := value.(bool); isFlag {
		return flag
	}
	return !strings.ContainsFunc(textOf(value), unicode.IsDigit)
}

// wrapsRead reports whether some read has a member at its top. value must be a scalar.
func wrapsRead(name string, value any, s *State) bool {
	return slices.ContainsFunc(s.Answers, func(a Answer) bool { return childOf(a.Value, memberStep(name)) == value })
}

// isPartOfItem reports whether the reads show the name or the word of a member, and never that member at their top.
func isPartOfItem(name string, value any, states []*State) bool {
	word, _ := value.(string)
	shows := func(s *State) bool {
		return word != "" && s.Shows(word) || slices.ContainsFunc(s.Answers, func(a Answer) bool { return hasMember(a.Value, name) })
	}
	wraps := func(s *State) bool { return wrapsRead(name, value, s) }
	return slices.ContainsFunc(states, shows) && !slices.ContainsFunc(states, wraps)
}

// changesInReads reports whether a read has two values for a member, beside the same other members. An error has other members.
func changesInReads(name string, value any, states []*State) bool {
	var alike, unlike []string
	for _, s := range states {
		for _, a := range s.Answers {
			members, _ := a.Value.(map[string]any)
			if other, has := members[name]; other == value {
				alike = append(alike, shapeOf(a.Read, members))
			} else if has {
				unlike = append(unlike, shapeOf(a.Read, members))
			}
		}
	}
	return slices.ContainsFunc(unlike, func(shape string) bool { return slices.Contains(alike, shape) })
}

// shapeOf names a read and its members that have a value.
func shapeOf(read string, members map[string]any) string {
	names := slices.DeleteFunc(keysOf(members), func(name string) bool { return members[name] == nil })
	return read + "\n" + strings.Join(names, "\n")
}

func hasMember(value any, name string) bool {
	for s, child := range childrenOf(value) {
		if s.kind == toMember && s.key == name || hasMember(child, name) {
			return true
		}
	}
	return false
}
