package report

import (
	"fmt"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/runner/source"
)

// locationsOf returns the lines of a finding with their code.
func locationsOf(l finding.Location) (list []artifact.Location) {
	for _, line := range l.Lines() {
		if last := len(list) - 1; last >= 0 && list[last].Source.Place == line.Place { // one line is both sides
			if list[last].Role != string(line.Role) {
				list[last].Role += ", " + string(line.Role)
			}
			continue
		}
		code := artifact.Source{Place: line.Place, Function: line.Function}
		source.Quote(&code, line.File, line.Number)
		list = append(list, artifact.Location{Role: string(line.Role), Line: line.Number, Source: code})
	}
	return list
}

// locationLines returns a table with the place, the role and the code of each line.
func locationLines(list []artifact.Location) (lines []string) {
	const longestCode = 70
	var placeWidth, roleWidth int
	for _, l := range list {
		placeWidth, roleWidth = max(placeWidth, len(l.Source.Place)), max(roleWidth, len(l.Role))
	}
	for _, l := range list {
		code := human.Shorten(strings.TrimSpace(l.Source.Code), longestCode)
		line := fmt.Sprintf("%-*s  %-*s  %s", placeWidth, l.Source.Place, roleWidth, l.Role, code)
		lines = append(lines, strings.TrimSpace(line))
	}
	return lines
}
