package faultline_test

import (
	"os/exec"
	"slices"
	"strings"
	"testing"
)

// Every test compiles and links what the library imports.
func TestLibraryNeedsNoHTTP(t *testing.T) {
	out, err := exec.Command("go", "list", "-deps", ".").Output()
	if err != nil {
		t.Fatal(err)
	}
	for _, heavy := range []string{"net/http", "crypto/tls", "crypto/x509"} {
		if slices.Contains(strings.Fields(string(out)), heavy) {
			t.Errorf("package faultline depends on %s", heavy)
		}
	}
}
