package delve

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestAddressIsLoopbackByDefault(t *testing.T) {
	for text, want := range map[string]string{"2345": "127.0.0.1:2345", ":0": "127.0.0.1:0", "[::1]:1": "[::1]:1", "localhost:1": "localhost:1"} {
		if got, loopback, err := Address(text); got != want || !loopback || err != nil {
			t.Errorf("%s is %s, loopback %v, %v; want %s", text, got, loopback, err, want)
		}
	}
}

func TestRunsDeferredValue(t *testing.T) {
	const source = `package p
func value(s S) int {
	defer s.unlock()
	if <-s.c {
		return 1 // yes
	}
	go func() {
		defer unlock()
		s.c <- true
	}() // yes
} // yes
func method(s S) bool {
	defer s.mu.Unlock()
	defer close(s.c)
	defer func() {
		unlock()
	}()
	return <-s.c
}`
	path := filepath.Join(t.TempDir(), "p.go")
	if err := os.WriteFile(path, []byte(source), 0o600); err != nil {
		t.Fatal(err)
	}
	for i, line := range strings.Split(source, "\n") {
		if got := runsDeferredValue(path, i+1); got != strings.HasSuffix(line, "yes") {
			t.Errorf("%q: %v", line, got)
		}
	}
}
