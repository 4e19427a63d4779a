package pbkdf2

import (
	"crypto/internal/fips140"
	_ "unsafe" // for linkname
)

//go:linkname simRecallHash runtime.simRecallHash
func simRecallHash(input any, cost int64) []byte

//go:linkname simRememberHash runtime.simRememberHash
func simRememberHash(input any, hash []byte) []byte

//go:linkname simHashName runtime.simHashName
func simHashName(constructor any) string

//go:linkname simInputOf runtime.simInputOf
func simInputOf(name string, password, salt []byte, numbers ...int) any

// simKey returns the result of derive, which computes the key for the other arguments.
func simKey(constructor any, password string, salt []byte, iterations, keyLength int, derive func() ([]byte, error)) ([]byte, error) {
	// One iteration is free, because scrypt asks for it only if its own hash is not known.
	const costOfIteration = 250 // nanoseconds
	var input any
	if !fips140.Enabled {
		input = simInputOf(simHashName(constructor), []byte(password), salt, iterations, keyLength)
	}
	if key := simRecallHash(input, costOfIteration*int64(max(iterations-1, 0))); key != nil {
		return key, nil
	}
	key, err := derive()
	return simRememberHash(input, key), err
}
