package sweep

import (
	"math"
	"slices"
)

// Chance estimates how likely a campaign is to find a failure that it has not found yet, in its
// next seeds, which its tests share evenly.
//
// The estimate is that of Good and Turing: a seed shows something new about as often as the
// seeds so far have shown something that no other seed has. The bound holds with 95%
// confidence: a chance of more than 3/n for each seed would have shown in n seeds.
func (s Status) Chance(seeds int) (estimate, bound float64) {
	tests := slices.DeleteFunc(slices.Clone(s.Tests), func(t TestStatus) bool { return t.Broken != nil })
	if len(tests) == 0 { // the campaign still looks for them
		return 0, 1
	}
	none, noneAtLeast := 1.0, 1.0
	for _, t := range tests {
		each := float64(seeds) / float64(len(tests))
		if t.Seeds > 0 {
			none *= math.Pow(1-float64(t.Once)/float64(t.Seeds), each)
		}
		noneAtLeast *= math.Pow(1-min(3/float64(max(t.Quiet, 1)), 1), each)
	}
	return 1 - none, max(1-noneAtLeast, 1-none)
}
