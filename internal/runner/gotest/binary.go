package gotest

import (
	"crypto/sha256"
	"encoding/hex"
	"io"
	"os"
	"sync"
)

// BinaryHash returns the SHA-256 of the running executable in hexadecimal, or
// nothing if it cannot be read. Only the first call reads the file.
func BinaryHash() string { return binaryHash() }

// SetBinaryHash takes the result of [BinaryHash] from another process of the same executable. Call it while no test runs.
func SetBinaryHash(hash string) { binaryHash = func() string { return hash } }

var binaryHash = sync.OnceValue(func() string {
	path, err := os.Executable()
	if err != nil {
		return ""
	}
	f, err := os.Open(path)
	if err != nil {
		return ""
	}
	defer func() { _ = f.Close() }()
	sum := sha256.New()
	if _, err := io.Copy(sum, f); err != nil {
		return ""
	}
	return hex.EncodeToString(sum.Sum(nil))
})
