//go:build linux

package sweep

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/realtime"
	"github.com/hmdsefi/faultline/simgo/testbinary"
)

// slowGo is a go command that takes its time to build a test. What it builds is a script that does
// what a test with the simulated runtime does, and then runs a command.
const slowGo = `#!/bin/sh
case $1 in
env) # The builder would bypass this script for a toolchain in the module cache.
	ln -sfn "$(%[1]s env GOROOT)" "$0.root"
	GOROOT=$0.root GOTOOLCHAIN=local exec %[1]s "$@" ;;
test) sleep %[3]d ;;
esac
while [ "$1" != -o ]; do shift; done
cat >"$2" <<'END'
#!/bin/sh
printf '\026=== FAULTLINE reached TestSimulated\n'
%[2]s
printf '\026--- PASS: TestSimulated (0.00s)\n'
END
chmod +x "$2"
`

// TestSimulated is a test that needs the simulated runtime, for TestSlowBuild.
func TestSimulated(t *testing.T) {
	dir, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(roleFile); err != nil {
		t.Skip("is run by TestSlowBuild")
	}
	t.Setenv("PATH", filepath.Join(dir, "bin")+":"+os.Getenv("PATH"))
	testbinary.Continue(t, false)
}

// The time in which a test is built with the simulated runtime does not count as that of its first
// seed.
func TestSlowBuild(t *testing.T) {
	if testing.Short() {
		t.Skip("waits for a slow build")
	}
	t.Parallel()
	command, err := exec.LookPath("go")
	if err != nil {
		t.Fatal(err)
	}
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ then, err string }{
		{"true", ""},
		{"exec sleep 3600", "TestSimulated of p has not ended with its first seed after"},
	} {
		t.Run(c.then, func(t *testing.T) {
			t.Parallel()
			err := realtime.Stretch(2*time.Second, func(limit time.Duration) error {
				b := &Binary{Package: "p", Dir: t.TempDir(), File: self, cache: t.TempDir()}
				script := fmt.Sprintf(slowGo, human.ShellQuote(command), c.then, limit/time.Second+1)
				for name, text := range map[string]string{roleFile: simulates, "bin/go": script} {
					path := filepath.Join(b.Dir, name)
					if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
						t.Fatal(err)
					}
					if err := os.WriteFile(path, []byte(text), 0o700); err != nil {
						t.Fatal(err)
					}
				}
				p, _, err := runFirst(t.Context(), b, "^TestSimulated$", limit, func(string) {})
				switch {
				case err != nil && (c.err == "" || !strings.Contains(err.Error(), c.err)):
					return fmt.Errorf("got the error %w, want %q", err, c.err)
				case err == nil && c.err != "":
					return fmt.Errorf("the test has not run into its limit: %s", p.output)
				case err == nil && !p.state.Success():
					return fmt.Errorf("the test has failed: %s", p.output)
				}
				return nil
			})
			if err != nil {
				t.Error(err)
			}
		})
	}
}

// A binary that is still open for writing starts once it is closed.
func TestBusyBinary(t *testing.T) {
	b := player(t, "fails")
	synctest.Test(t, func(t *testing.T) {
		f, err := os.OpenFile(b.File, os.O_WRONLY, 0)
		if err != nil {
			t.Fatal(err)
		}
		time.AfterFunc(time.Second, func() { _ = f.Close() })
		if _, err := runWatched(t.Context(), b, "^TestA$", nil, "FAULTLINE_SEEDS=1"); err != nil {
			t.Error(err)
		}
	})
}
