//go:build linux

package sweep

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/simgo/testbinary"
)

// slowGo is a go command that takes its time to build a test. What it builds is a script that does
// what a test with the simulated runtime does, and then runs a command.
const slowGo = `#!/bin/sh
case $1 in
env) # The builder would bypass this script for a toolchain in the module cache.
	ln -sfn "$(%[1]s env GOROOT)" "$0.root"
	GOROOT=$0.root GOTOOLCHAIN=local exec %[1]s "$@" ;;
test) sleep 3 ;;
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
		{"exec sleep 60", "TestSimulated of p has not ended with its first seed after 2s"},
	} {
		t.Run(c.then, func(t *testing.T) {
			t.Parallel()
			b := &Binary{Package: "p", Dir: t.TempDir(), File: self, cache: t.TempDir()}
			for name, text := range map[string]string{roleFile: simulates, "bin/go": fmt.Sprintf(slowGo, human.ShellQuote(command), c.then)} {
				path := filepath.Join(b.Dir, name)
				if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
					t.Fatal(err)
				}
				if err := os.WriteFile(path, []byte(text), 0o700); err != nil {
					t.Fatal(err)
				}
			}
			p, _, err := runFirst(t.Context(), b, "^TestSimulated$", 2*time.Second, func(string) {})
			switch {
			case err != nil && (c.err == "" || !strings.Contains(err.Error(), c.err)):
				t.Errorf("got the error %v, want %q", err, c.err)
			case err == nil && c.err != "":
				t.Errorf("the test has not run into its limit: %s", p.output)
			case err == nil && !p.state.Success():
				t.Errorf("the test has failed: %s", p.output)
			}
		})
	}
}
