package state

import (
	"maps"
	"slices"
	"strings"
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

// DropData drops the members that are data of the service, and no marks. request is the text of the request, and states has
// what the reads show after each step. DropData reports whether the remaining marks wrap the responses to reads too.
func (m Marks) DropData(request string, states []*State) (isEnvelope bool) {
	wrapsRead := map[string]bool{}
	maps.DeleteFunc(m, func(name string, value any) bool {
		var isData bool
		wrapsRead[name], isData = roleInReads(name, value, states)
		return isData
	})
	maps.DeleteFunc(m, func(name string, value any) bool {
		text, isText := value.(string)
		_, isFlag := value.(bool)
		isShown := isText && slices.ContainsFunc(states, func(s *State) bool { return s.Shows(text) })
		isInput := isText && strings.Contains(request, text) || strings.Contains(request, `"`+name+`"`)
		isAmount := !isText && !isFlag && textOf(value) != "0" && textOf(value) != "200"
		return isInput || !wrapsRead[name] && (isShown || isAmount)
	})
	for name := range m {
		isEnvelope = isEnvelope || wrapsRead[name]
	}
	if isEnvelope {
		maps.DeleteFunc(m, func(name string, _ any) bool { return !wrapsRead[name] })
	}
	return isEnvelope
}

// roleInReads says whether some read has the same member at its top, and whether the reads have that member as data.
// It is data if it is nested, or if it has two values beside the same other members. An error has other members.
func roleInReads(name string, value any, states []*State) (wraps, isData bool) {
	var alike, unlike []string
	for _, s := range states {
		for _, a := range s.Answers {
			members, _ := a.Value.(map[string]any)
			switch other, has := members[name]; {
			case has && kindOf(other) == scalar && other == value:
				alike = append(alike, shapeOf(a.Read, members))
			case has:
				unlike = append(unlike, shapeOf(a.Read, members))
			default:
				isData = isData || hasMember(a.Value, name)
			}
		}
	}
	changes := slices.ContainsFunc(unlike, func(outline string) bool { return slices.Contains(alike, outline) })
	return len(alike) > 0, changes || len(alike) == 0 && (isData || len(unlike) > 0)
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
