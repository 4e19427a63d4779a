package gotest

import (
	"regexp"
	"regexp/syntax"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/internal/testpattern"
)

// seedAlphabet has the characters in the name of a random seed's subtest, such as "seed=0x1f".
const seedAlphabet = "s=0x123456789abcdef"

// MaySelect reports whether the pattern of go test -run matches a subtest.
func (p Test) MaySelect(subtest string) bool {
	return slices.ContainsFunc(testpattern.Below(p.Name, flagValue("test.run")), func(levels []string) bool {
		if len(levels) == 0 {
			return true
		}
		matches, err := regexp.MatchString(strings.ReplaceAll(levels[0], " ", "_"), strings.ReplaceAll(subtest, " ", "_"))
		return matches || err != nil
	})
}

// MaySelectSeeds reports whether go test can run the subtest of some seed. A search has too many seeds to ask for each.
func (p Test) MaySelectSeeds() bool {
	return p.maySelectSeeds(flagValue("test.run"), flagValue("test.skip"))
}

func (p Test) maySelectSeeds(run, skip string) bool {
	skipsAll := func(levels []string) bool {
		const everySeed = "seed=0x"
		return len(levels) == 1 && strings.HasPrefix(everySeed, strings.TrimPrefix(levels[0], "^"))
	}
	if slices.ContainsFunc(testpattern.Below(p.Name, skip), skipsAll) {
		return false
	}
	return slices.ContainsFunc(testpattern.Below(p.Name, run), func(levels []string) bool {
		if len(levels) == 0 {
			return true
		}
		re, err := syntax.Parse(levels[0], syntax.Perl)
		return err != nil || mayMatchSeed(re)
	})
}

// mayMatchSeed is false if each match of an expression has a character that no seed has.
func mayMatchSeed(re *syntax.Regexp) bool {
	switch re.Op {
	case syntax.OpLiteral:
		return strings.Trim(strings.ToLower(string(re.Rune)), seedAlphabet) == ""
	case syntax.OpAlternate:
		return slices.ContainsFunc(re.Sub, mayMatchSeed)
	case syntax.OpConcat, syntax.OpCapture, syntax.OpPlus:
		return !slices.ContainsFunc(re.Sub, func(part *syntax.Regexp) bool { return !mayMatchSeed(part) })
	default:
		return true
	}
}
