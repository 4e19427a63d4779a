package host

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/hmdsefi/faultline/simgo/testbinary"
)

// NotInstalled is the error for a missing program. It matches [errors.ErrUnsupported].
type NotInstalled string

func (e NotInstalled) Error() string { return string(e) }

func (NotInstalled) Unwrap() error { return errors.ErrUnsupported }

// Cached returns the directory for a key in the user's cache. If the directory is missing, build
// fills it. It appears whole or not at all.
func Cached(product, key string, build func(dir string) error) (string, error) {
	dir, err := testbinary.CachePath(product, key)
	if err != nil {
		return "", err
	}
	if _, err := os.Stat(dir); err == nil {
		return dir, nil
	}
	if err := os.MkdirAll(filepath.Dir(dir), 0o777); err != nil {
		return "", err
	}
	staging, err := newScratch(filepath.Dir(dir), product, "")
	if err != nil {
		return "", err
	}
	defer staging.Remove()
	built := filepath.Join(staging.Dir, "built")
	if err := os.Mkdir(built, 0o777); err != nil {
		return "", err
	}
	if err := build(built); err != nil {
		return "", err
	}
	syscall.Sync() // a power loss must not leave empty files in the cache

	if err := os.Rename(built, dir); err != nil && !errors.Is(err, os.ErrExist) { // another test was faster
		return "", err
	}
	return dir, nil
}

// CompileLibrary compiles C to a shared library that every user can load. An error ends with the
// advice on what to install.
func CompileLibrary(path, source, advice string) error {
	compiler := strings.Fields(cmp.Or(strings.TrimSpace(os.Getenv("CC")), "cc"))
	if _, err := exec.LookPath(compiler[0]); err != nil {
		return NotInstalled(fmt.Sprintf("the C compiler %s was not found; %s", compiler[0], advice))
	}
	cc := exec.Command(compiler[0], append(compiler[1:], "-O2", "-shared", "-fPIC", "-o", path, "-x", "c", "-", "-ldl")...)
	cc.Stdin = strings.NewReader(source)
	if _, err := Output(cc); err != nil {
		return fmt.Errorf("%w\n%s", err, advice)
	}
	return os.Chmod(path, 0o755)
}

// Output runs a program and returns what it printed. The error includes its standard error.
func Output(cmd *exec.Cmd) (string, error) {
	var stderr strings.Builder
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("%s: %w\n%s", cmd.Path, err, strings.TrimSpace(stderr.String()))
	}
	return strings.TrimSpace(string(out)), nil
}
