package runtime

import (
	"internal/stringslite"
	_ "unsafe" // for linkname
)

// Password hashes are slow on purpose, and most runs of a service hash the same passwords. Package crypto/pbkdf2 and
// the packages of golang.org/x/crypto memoize them here. See passwords.go in simgo/testbinary/_linker.

// simKnownHash is a password hash with its input.
type simKnownHash struct {
	name, password, salt string
	numbers              [4]int

	memo simMemo
	next *simKnownHash
}

// simKnownHashes lists the known hashes. The race detector makes a hash many times slower, so they are memoized there too.
// They cannot be in simMemos, because the detector sees each access to a map, even within the runtime.
var simKnownHashes *simKnownHash

// simInputOf returns a copy of the input of a hash. It returns nil for a hash without a name, which is never memoized.
//
//go:linkname simInputOf
func simInputOf(name string, password, salt []byte, numbers ...int) any {
	if name == "" {
		return nil
	}
	input := &simKnownHash{name: name, password: string(password), salt: string(salt)}
	copy(input.numbers[:], numbers)
	return input
}

func (h *simKnownHash) hasInputOf(other *simKnownHash) bool {
	return h.salt == other.salt && h.password == other.password && h.name == other.name && h.numbers == other.numbers
}

// simFindHash returns the known hash of an input, or nil.
func simFindHash(input *simKnownHash) *simKnownHash {
	known := simKnownHashes
	for known != nil && !known.hasInputOf(input) {
		known = known.next
	}
	return known
}

// simRecallHash returns the hash of an input, or nil if it is not known.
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
	known := simFindHash(input.(*simKnownHash))
	if known == nil || known.memo.run != simMemoRun.number {
		b.keyCost += cost
	}
	if known == nil {
		return nil
	}
	return simCloneHash(known.memo.use().([]byte))
}

// simRememberHash keeps the hash of an input, and returns it.
//
//go:linkname simRememberHash
func simRememberHash(input any, hash []byte) []byte {
	if hash == nil || !simMemoizesHash(input) {
		return hash
	}
	if h := input.(*simKnownHash); simFindHash(h) == nil { // another goroutine can finish the same Argon2 hash first
		h.memo.result, h.next = simCloneHash(hash), simKnownHashes
		h.memo.use()
		simKnownHashes = h
	}
	return hash
}

func simMemoizesHash(input any) bool {
	return input != nil && simulated() && simMemoRun.used < simMostMemos
}

// simForgetOldHashes keeps the newest hashes, and all hashes of the previous run.
func simForgetOldHashes() {
	link := &simKnownHashes
	for kept := 0; *link != nil; {
		if h := *link; kept < simMostMemos || h.memo.run == simMemoRun.number {
			link = &h.next
			kept++
		} else {
			*link = h.next
		}
	}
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
