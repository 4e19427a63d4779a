package rsa

import (
	"crypto/internal/fips140"
	"crypto/internal/fips140/drbg"
	"io"
	_ "unsafe" // for linkname
)

//go:linkname runtime_simRandomPrime runtime.simRandomPrime
func runtime_simRandomPrime(bits int, search func() []byte) []byte

// simRandomPrime is randomPrime. It memoizes a prime whose random numbers all come from the runtime.
func simRandomPrime(rand io.Reader, bits int) ([]byte, error) {
	if fips140.Enabled || !drbg.SimIsDefault(rand) {
		return randomPrime(rand, bits)
	}
	return runtime_simRandomPrime(bits, func() []byte {
		prime, _ := randomPrime(rand, bits) // the size is checked, and the default reader never fails
		return prime
	}), nil
}
