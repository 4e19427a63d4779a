// Package testpattern reads and writes the patterns of go test -run and -skip.
package testpattern

import (
	"regexp"
	"slices"
	"strings"
)

// Split splits a pattern as go test does: at each | into alternatives, and at each / into levels, unless
// these are in brackets or escaped.
func Split(pattern string) (alternatives [][]string) {
	alternatives = [][]string{{}}
	add := func(level string) {
		last := &alternatives[len(alternatives)-1]
		*last = append(*last, level)
	}
	start, brackets, parentheses := 0, 0, 0
	for i := 0; i < len(pattern); i++ {
		switch c := pattern[i]; {
		case c == '\\':
			i++
		case c == '[':
			brackets++
		case c == ']':
			brackets = max(brackets-1, 0)
		case brackets > 0:
		case c == '(':
			parentheses++
		case c == ')':
			parentheses--
		case parentheses == 0 && (c == '/' || c == '|'):
			add(pattern[start:i])
			start = i + 1
			if c == '|' {
				alternatives = append(alternatives, []string{})
			}
		}
	}
	add(pattern[start:])
	return alternatives
}

// Exact returns the pattern that selects the named test and all of its subtests.
func Exact(name string) string {
	levels := strings.Split(name, "/")
	for i, level := range levels {
		levels[i] = "^" + regexp.QuoteMeta(level) + "$"
	}
	return strings.Join(levels, "/")
}

// Below returns, for each alternative of a pattern that leads to the named test, its levels below that test.
// An alternative without further levels selects all subtests.
func Below(name, pattern string) (rests [][]string) {
	names := strings.Split(name, "/")
	for _, levels := range Split(pattern) {
		shared := min(len(levels), len(names))
		if matchEach(levels[:shared], names) {
			rests = append(rests, levels[shared:])
		}
	}
	return rests
}

func matchEach(levels, names []string) bool {
	for i, level := range levels {
		level = strings.ReplaceAll(level, " ", "_") // as in the names of subtests
		if ok, err := regexp.MatchString(level, names[i]); !ok || err != nil {
			return false
		}
	}
	return true
}

func selectsAll(rest []string) bool { return len(rest) == 0 }

// Runs reports whether go test starts the named test with these values of -run and -skip.
func Runs(name, run, skip string) bool {
	skipped := skip != "" && slices.ContainsFunc(Below(name, skip), selectsAll)
	return len(Below(name, run)) > 0 && !skipped
}

// Narrows reports whether a value of -run selects only some subtests of the named test.
func Narrows(name, run string) bool {
	rests := Below(name, run)
	return len(rests) > 0 && !slices.ContainsFunc(rests, selectsAll)
}

// AimsAt reports whether a value of -run spells out the name of a test, and selects only some of its subtests. A pattern
// such as /foo may be meant for the subtests of other tests.
func AimsAt(name, run string) bool {
	spellsName := func(levels []string) bool { return spells(levels, name) }
	return Narrows(name, run) && slices.ContainsFunc(Split(run), spellsName)
}

// spells reports whether the first levels of a pattern spell out the name of a test.
func spells(levels []string, name string) bool {
	depth := strings.Count(name, "/") + 1
	return len(levels) >= depth && Plain(strings.Join(levels[:depth], "/")) == Plain(name)
}

// Plain returns the name that a pattern spells out, without the anchors and the escapes that editors add.
func Plain(pattern string) string {
	return strings.NewReplacer(`\Q`, "", `\E`, "", `\`, "", "^", "", "$", "", " ", "_").Replace(pattern)
}

// Within returns the pattern that selects the named test, and those of its subtests that a value of -run selects.
// It aims at that test only if the value does, see [AimsAt].
func Within(name, run string) string {
	test := Exact(name)
	if !Narrows(name, run) {
		return test
	}
	if !AimsAt(name, run) {
		test = "()" + test // it matches the same, but is no longer a plain name
	}
	var alternatives []string
	for _, rest := range Below(name, run) {
		alternatives = append(alternatives, test+"/"+strings.Join(rest, "/"))
	}
	return strings.Join(alternatives, "|")
}

// Contains reports whether a test is the outer test, or is among its subtests at any depth.
func Contains(outer, test string) bool {
	return strings.HasPrefix(test, outer) && (len(test) == len(outer) || test[len(outer)] == '/')
}

// Top returns the test function of a test or subtest.
func Top(name string) string {
	top, _, _ := strings.Cut(name, "/")
	return top
}
