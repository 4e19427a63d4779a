package runtime

import _ "unsafe" // for linkname

// Each run initializes its packages again, and the runs of one seed generate the same keys. So the standard library
// memoizes a few slow functions for all runs of a real process. See patches/memo.patch.
//
// A run must not be able to tell whether a result was memoized. So such a function must not synchronize, and
// each caller must get its own copy of the result.

// simMemos has the results by their keys. Each function has its own type of key. Only the goroutine that has the turn
// uses the map.
var simMemos map[any]*simMemo

// simMemo is a result, and the number of the last run that has used it.
type simMemo struct {
	result any
	run    uint64
}

// simMemoRun is the number of the current run, and how many results that run has used.
var simMemoRun struct {
	number uint64
	used   int
}

// simMostMemos limits the results that one run uses, and the results that are kept for the next run.
const simMostMemos = 4096

// simBeginMemos is called before each run. It always keeps the results of the previous run. So a run that is repeated
// allocates equally much in every process, and a search can take that amount for the cost of a run.
func simBeginMemos() {
	if len(simMemos) > simMostMemos {
		for key, memo := range simMemos {
			if memo.run != simMemoRun.number {
				delete(simMemos, key)
			}
		}
	}
	simForgetOldHashes()
	simMemoRun.number++
	simMemoRun.used = 0
}

// simMemoize returns the result of compute for a key, which must hold no pointer.
//
//go:linkname simMemoize
func simMemoize(key any, compute func() any) any {
	if simMemoRun.used >= simMostMemos {
		return compute()
	}
	memo := simMemos[key]
	if memo == nil {
		memo = &simMemo{result: compute()}
		memo.store(key)
	}
	return memo.use()
}

func (memo *simMemo) store(key any) {
	mp := acquirem() // the watchdog must not stop this goroutine in the middle of a write
	if simMemos == nil {
		simMemos = map[any]*simMemo{}
	}
	simMemos[key] = memo
	releasem(mp)
}

func (memo *simMemo) use() any {
	if memo.run != simMemoRun.number {
		memo.run = simMemoRun.number
		simMemoRun.used++
	}
	return memo.result
}

// simMemoizes reports whether the calling goroutine may call simMemoize. The race detector would take a shared result
// for a data race.
//
//go:linkname simMemoizes
func simMemoizes() bool { return !raceenabled && simulated() && !getg().sim.drawsPrime }

// simPrimeKey has all that decides a random prime: its size, and the state of the goroutine's random numbers.
type simPrimeKey struct {
	bits                    int
	seed, goroutine, number uint64
}

// simPrime is a random prime, and how many numbers its goroutine had drawn in the end.
type simPrime struct {
	value string
	drawn uint64
}

// simRandomPrime returns the result of search, which draws a prime of this size from crypto/rand.
//
//go:linkname simRandomPrime
func simRandomPrime(bits int, search func() []byte) []byte {
	gp := getg()
	if simulated() {
		gp.bubble.sim.keyCost += simCostOfPrime(bits)
	}
	if !simMemoizes() {
		return search()
	}
	b, drawn := &gp.bubble.sim, &gp.sim.counts[gp.simSide()][simDrawsOfProgram]
	key := simPrimeKey{bits, b.seed, gp.sim.id, simCount(gp, simDrawsOfProgram)}
	*drawn-- // that was only a look at the next number

	prime := simMemoize(key, func() any {
		gp.sim.drawsPrime = true
		value := string(search())
		gp.sim.drawsPrime = false
		return simPrime{value, *drawn}
	}).(simPrime)
	*drawn = prime.drawn
	simNoteValue(simDrewNumbers)
	return []byte(prime.value)
}

// simCostOfPrime returns the typical nanoseconds of the search for a prime: 64 ms for 1,024 bits. The cost grows with the
// fourth power of the size.
func simCostOfPrime(bits int) int64 {
	words := int64(bits / 64)
	return 1000 * words * words * words * words
}
