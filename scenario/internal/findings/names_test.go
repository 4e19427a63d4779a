package findings

import (
	"os"
	"path/filepath"
	"testing"
)

func TestStableOutage(t *testing.T) {
	file := filepath.Join(t.TempDir(), "main.go")
	if err := os.WriteFile(file, []byte("func a() {\n\tmu.Lock()\n}\nfunc b() {\n\tmu.Lock()\n}\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for outage, want := range map[string]string{
		"the lock of main.go:2":        "the lock of mu.Lock() in func a()",
		"the lock of main.go:5":        "the lock of mu.Lock() in func b()",
		"the lock of main.go:99":       "the lock of main.go:99",
		"GET /a: page 17 is malformed": "GET /a: page # is malformed",
	} {
		if got := stableOutage(outage, func(string) string { return file }); got != want {
			t.Errorf("%q becomes %q, want %q", outage, got, want)
		}
	}
}
