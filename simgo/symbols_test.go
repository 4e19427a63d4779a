package simgo

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// TestSymbolsMissing reads binaries that do not say where their variables are. Each is
// refused with what to do about it: nodes would share the variables.
func TestSymbolsMissing(t *testing.T) {
	dir := t.TempDir()
	source := filepath.Join(dir, "main.go")
	if err := os.WriteFile(source, []byte("package main\n\nvar table = []*[2]int{{1}, {2}}\n\nfunc main() { table[0][1]++ }\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	build := func(ldflags string) string {
		path := filepath.Join(dir, "binary"+ldflags)
		cmd := exec.Command("go", "build", "-o", path, "-ldflags="+ldflags, source)
		cmd.Env = append(os.Environ(), "GOFLAGS=", "GOWORK=off")
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
		return path
	}
	if _, err := readSymbols(build("-s"), 0); !errors.Is(err, errNoSymbols) {
		t.Errorf("without a symbol table: %v", err)
	}
	if _, err := readSymbols(build(""), 0); !errors.Is(err, errNoStaticData) {
		t.Errorf("without static data: %v", err)
	}
	if _, err := readSymbols(source, 0); err == nil || !strings.HasPrefix(err.Error(), "simgo: the package variables of this binary cannot be found: ") {
		t.Errorf("not a binary: %v", err)
	}
}

// TestIsProgramVariable divides symbols into those of a process and those that are
// shared.
func TestIsProgramVariable(t *testing.T) {
	for name, want := range map[string]bool{
		"example.com/store.cache":                 true,
		"example.com/store..stmp_12":              true,
		"example.com/store.list[go.shape.int].x":  true,
		"example.com/store..inittask":             false,
		"example.com/store_test.seen":             false,
		"github.com/hmdsefi/faultline/kernel.x":   false,
		"github.com/hmdsefi/faultline/docs/a.x":   true,
		"net/http.DefaultServeMux":                true,
		"log.std":                                 true,
		"os.Args":                                 true,
		"os.Stdout":                               true,
		"syscall.envs":                            true,
		"io.EOF":                                  false,
		"go:itab.*os.File,io.Writer":              false,
		"environ":                                 false,
		"gopkg.in/yaml%2ev3.errors":               true,
		"runtime/pprof.profiles":                  true,
		"runtime.allgs":                           false,
		"time.localLoc":                           false,
		"encoding/json.encoderCache":              false,
		"vendor/golang.org/x/net/idna.something":  false,
		"crypto/internal/fips140/drbg.entropy":    false,
		"type:.eq.example.com/store.entry":        false,
		"example.com/store/internal/deep.counter": true,
	} {
		if got := isProgramVariable(name); got != want {
			t.Errorf("%s: %v", name, got)
		}
	}
}

// The linker escapes dots in the last element of an import path.
func TestDottedPackages(t *testing.T) {
	for path, symbol := range map[string]string{
		"github.com/nats-io/nats.go": "github.com/nats-io/nats%2ego.started",
		"client.go":                  "client%2ego.started",
	} {
		if got := symbolPrefix(path) + ".started"; got != symbol {
			t.Errorf("the variable of %s has the symbol %s, want %s", path, got, symbol)
		}
		if pkg, _ := packageOfSymbol(symbol); pkg != path || !isProgramVariable(symbol) {
			t.Errorf("%s is taken for a variable of %s, or is shared", symbol, pkg)
		}
	}
}
