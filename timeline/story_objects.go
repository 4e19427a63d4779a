package timeline

import (
	"regexp"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
)

// object is something that several flows can use: a file, the path of an HTTP request, a key of Redis, or the rows
// of a table that have some value.
type object struct {
	node, name string
	value      string // of a row, or an offset in a file; empty for any part of the table or the file
}

// use is a flow's access to an object.
type use struct {
	object
	step *entry // nil for a read of a file
}

const (
	maxRivals  = 4
	maxUses    = 64 // files that are noted of one flow
	fewChanges = 4  // if an object has more, only the changes during the failed work are news
)

var (
	usedTable   = regexp.MustCompile(`(?i)\b(?:into|update|from) "?(\w+)`)
	whereClause = regexp.MustCompile(`(?i)\bwhere\b.*`)
	equalTo     = regexp.MustCompile(`[^<>!]= ?('[^']*'|\d+\b)`)
	literal     = regexp.MustCompile(`('[^']*'|\b\d+\b)`)
	redisRead   = regexp.MustCompile(`^[HLMSXZ]?(GET|GETALL|EXISTS|LEN|RANGE\w*|CARD|MEMBERS|ISMEMBER|SCORE|TTL|TYPE)$`)
)

// objects returns what a step uses, and whether it changes that.
func (e *entry) objects() (list []object, changes bool) {
	verb, rest, _ := strings.Cut(e.topic, " ")
	name, rest, _ := strings.Cut(rest, " ")
	switch {
	case e.file != "":
		return []object{{e.Node, e.file, e.offset}}, true
	case e.Kind != artifact.StepRequest || e.callback || e.segment || e.Lost || name == "":
		return nil, false
	case e.transaction != nil:
		return e.rows(), tableChangedBy(e.topic) != "" && !e.foundNothing()
	case e.command && verb == "EVAL": // the script comes before its key
		name, _, _ = strings.Cut(rest, " ")
		fallthrough
	case e.command:
		changes = verb == strings.ToUpper(verb) && !redisRead.MatchString(verb) && !e.foundNothing()
	case verb == "POST": // its path can name a collection or a procedure
		changes = isValue(name)
	default:
		name, _, _ = strings.Cut(name, "?")
		changes = verb == "PUT" || verb == "PATCH" || verb == "DELETE"
	}
	return []object{{node: e.To, name: name}}, changes
}

// rows returns the rows of a statement, by the values that it selects or inserts.
func (e *entry) rows() (list []object) {
	table := usedTable.FindStringSubmatch(e.topic)
	if table == nil {
		return nil
	}
	values := equalTo.FindAllStringSubmatch(whereClause.FindString(e.topic), -1)
	if strings.HasPrefix(strings.ToLower(e.topic), "insert") {
		values = literal.FindAllStringSubmatch(e.topic, -1)
	}
	for _, m := range values {
		list = append(list, object{e.To, table[1], strings.Trim(m[1], "'")})
	}
	if len(list) == 0 {
		return []object{{node: e.To, name: table[1]}}
	}
	return list
}

// failedFlows returns the steps of the flows that the failure is about, the latest flow first.
func (s *story) failedFlows() (flows [][]*entry) {
	steps := map[*flow][]*entry{}
	for _, e := range s.entries {
		steps[e.flow] = append(steps[e.flow], e)
	}
	for _, e := range slices.Backward(s.entries) {
		if f := e.flow; f != nil && f.served && steps[f] != nil && (f == s.failing || f.about || e.named) {
			flows, steps[f] = append(flows, steps[f]), nil
		}
	}
	return flows
}

// usesOf returns what the steps of a flow use, and the files that the flow has read.
func usesOf(steps []*entry) (list []use) {
	for _, e := range steps {
		objects, _ := e.objects()
		for _, o := range objects {
			if list = append(list, use{o, e}); o.value != "" {
				list = append(list, use{object{node: o.node, name: o.name}, e})
			}
		}
	}
	for _, o := range steps[0].flow.read {
		list = append(list, use{object: o}, use{object: object{node: o.node, name: o.name}})
	}
	return list
}

// findRivals notes the steps with which others change what the failed work uses. Changes during that work come first.
func (s *story) findRivals() {
	changes := map[object][]*entry{}
	for _, e := range s.entries {
		if objects, isChange := e.objects(); isChange && e.role != attached && !e.poll {
			for _, o := range objects {
				changes[o] = append(changes[o], e)
			}
		}
	}
	flows, failed := s.failedFlows(), map[*flow]bool{}
	for _, steps := range flows {
		failed[steps[0].flow] = true
	}
	for _, onlyDuring := range []bool{true, false} {
		for _, steps := range flows {
			first, last := steps[0], steps[len(steps)-1]
			for _, u := range usesOf(steps) {
				for _, e := range changes[u.object] {
					isDuring := e.order > first.order && e.order < last.order
					isNews := len(changes[u.object]) <= fewChanges && !e.isCommon() && !failed[e.flow]
					if isDuring || isNews && !onlyDuring {
						s.addRival(e, first.flow, u.step)
					}
				}
			}
		}
	}
}

// addRival notes a change unless the flow itself has made it. own is the flow's step with the same object, or nil.
func (s *story) addRival(e *entry, f *flow, own *entry) {
	// What a timer starts counts toward the request that its node is serving, but another goroutine may have done it.
	isOwn := e.flow == f && (!e.afterTimer || own == nil || own.topic == e.topic || own.afterTimer && e.file != "")
	repeats := func(other *entry) bool { return other.isRival && other.Node == e.Node && other.topic == e.topic }
	if isOwn || len(s.rivals) >= 2*maxRivals || slices.ContainsFunc(s.rivals, repeats) {
		return
	}
	e.isRival, s.rivals = true, append(s.rivals, e)
	if len(e.lines) > 0 && !s.node(e.Node).client {
		e.note("from " + shown(strings.Join(e.lines[:min(len(e.lines), maxNames)], " ← ")))
	}
	if own != nil {
		s.rivals = append(s.rivals, own)
	}
}

// rivalSteps offers the changes that findRivals has noted, each with the step of the failed work that it meets.
func (s *story) rivalSteps() []*entry { return s.rivals }
