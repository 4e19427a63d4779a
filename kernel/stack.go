package kernel

import (
	"slices"
	"strings"
)

// BriefStack returns up to three lines of a call stack, such as "store.go:139", the innermost first. It skips further
// lines of one file as long as there are too many, so that the result reaches past a layer of helpers.
func BriefStack(lines []string) []string {
	const most = 3
	brief := slices.Compact(slices.Clone(lines))
	for i := len(brief) - 1; i > 0 && len(brief) > most; i-- {
		file, _, _ := strings.Cut(brief[i], ":")
		if slices.ContainsFunc(brief[:i], func(line string) bool { return strings.HasPrefix(line, file+":") }) {
			brief = slices.Delete(brief, i, i+1)
		}
	}
	return brief[:min(len(brief), most)]
}
