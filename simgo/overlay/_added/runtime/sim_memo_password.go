package runtime

import (
	"internal/stringslite"
	_ "unsafe" // for linkname
)

// Password hashes are slow on purpose, and most runs of a service hash the same passwords. Package crypto/pbkdf2 and
// the packages of golang.org/x/crypto memoize them here. See passwords.go in simgo/testbinary/_linker.

// simRecallHash returns the hash of an input, or nil if it is not known. A nil input is never memoized.
//
// cost is the typical nanoseconds of the hash. What a run is charged does not depend on the runs before it.
//
//go:linkname simRecallHash
func simRecallHash(input any, cost int64) []byte {
	if !simulated() {
		return nil
	}
	b := &getg().bubble.sim
	if !simMemoizesHash(input) {
		b.hashCost += cost
		return nil
	}
	memo := simMemos[input]
	if memo == nil || memo.run != simMemoRun.number {
		b.keyCost += cost
	}
	if memo == nil {
		return nil
	}
	return simCloneHash(memo.use().([]byte))
}

// simRememberHash keeps the hash of an input, and returns it.
//
//go:linkname simRememberHash
func simRememberHash(input any, hash []byte) []byte {
	if hash != nil && simMemoizesHash(input) {
		simMemoize(input, func() any { return simCloneHash(hash) })
	}
	return hash
}

func simMemoizesHash(input any) bool {
	return input != nil && simMemoizes() && simMemoRun.used < simMostMemos
}

// simCloneHash copies the capacity too, because a program can see it.
func simCloneHash(hash []byte) []byte {
	clone := make([]byte, cap(hash))
	copy(clone, hash[:cap(hash)])
	return clone[:len(hash)]
}

// simHashName returns the name of a function such as sha256.New. It returns "" for a function that is not a SHA
// constructor of the standard library, because that function could have state.
//
//go:linkname simHashName
func simHashName(constructor any) string {
	fn := (*funcval)(efaceOf(&constructor).data)
	if fn == nil {
		return ""
	}
	name := funcname(findfunc(fn.fn))
	if _, function, _ := stringslite.Cut(name, "."); stringslite.HasPrefix(name, "crypto/sha") && stringslite.HasPrefix(function, "New") {
		return name
	}
	return ""
}
