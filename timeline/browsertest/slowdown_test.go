package browsertest

import (
	"math/rand/v2"
	"slices"
	"time"
)

// referenceSort is how long the machine that the time limits are for takes to sort
// sortedNumbers random numbers.
const (
	referenceSort = 85 * time.Millisecond
	sortedNumbers = 1_000_000
)

// slowdown returns how many times longer work takes here and now than on the reference
// machine, and at least 1. It covers a slower processor and other load alike.
func slowdown() float64 {
	numbers := rand.New(rand.NewPCG(1, 1)).Perm(sortedNumbers)
	start := time.Now()
	slices.Sort(numbers)
	return max(1, float64(time.Since(start))/float64(referenceSort))
}
