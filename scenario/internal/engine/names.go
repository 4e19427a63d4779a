package engine

import (
	"fmt"
	"strings"

	"github.com/hmdsefi/faultline/human"
)

// longestBody is how much of a body the name of a step may have.
const longestBody = 40

// nameSteps gives each step an ID and a name of its own. Steps with the same request also show a part of their bodies.
func nameSteps(steps []*Step) {
	bodies := map[string][]string{}
	for _, step := range steps {
		bodies[step.name] = append(bodies[step.name], oneLine(step.body))
	}
	ids, names, formerNames := numbering{}, numbering{}, numbering{}
	for _, step := range steps {
		step.id = ids.next(step.name + "\n" + step.body)
		name, formerName := step.name, step.name
		if all, body := bodies[step.name], oneLine(step.body); len(all) > 1 && step.body != "" {
			name += " " + distinctPart(body, all)
			formerName += " " + human.Shorten(body, longestBody)
		}
		step.name, step.formerName = names.next(name), formerNames.next(formerName)
	}
}

// distinctPart returns the beginning of a body. If another body begins alike, it returns the member where they differ.
func distinctPart(body string, all []string) string {
	beginning, common := human.Shorten(body, longestBody), 0
	for _, other := range all {
		if other != body && human.Shorten(other, longestBody) == beginning {
			common = max(common, commonPrefix(body, other))
		}
	}
	if common == 0 {
		return beginning
	}
	start := max(strings.LastIndexAny(body[:common], ",&{")+1, common-longestBody/2)
	return "…" + human.Shorten(strings.TrimSpace(strings.ToValidUTF8(body[start:], "")), longestBody)
}

func commonPrefix(a, b string) (length int) {
	for length < min(len(a), len(b)) && a[length] == b[length] {
		length++
	}
	return length
}

func oneLine(text string) string { return strings.Join(strings.Fields(text), " ") }

// numbering adds a number to each name that it has seen before.
type numbering map[string]int

func (n numbering) next(name string) string {
	n[name]++
	if n[name] == 1 {
		return name
	}
	return fmt.Sprintf("%s #%d", name, n[name])
}
