package testbinary

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync"

	"github.com/hmdsefi/faultline/simgo/internal/words"
	"github.com/hmdsefi/faultline/simgo/overlay"
)

// platform has the settings of the go command that change how the standard library is compiled.
type platform struct {
	GOOS, GOARCH, GOAMD64, GOARM64, GOEXPERIMENT string
	Cgo                                          string `json:"CGO_ENABLED"`
}

// findToolchain asks the go command in PATH which toolchain it uses in b.dir.
func (b *builder) findToolchain() error {
	var err error
	if b.command, err = exec.LookPath("go"); err != nil {
		return errNoGo
	}
	cmd := exec.CommandContext(b.ctx, b.command, "env", "-json", "GOROOT", "GOVERSION", "GOTOOLCHAIN", "GOFLAGS", "GOMOD",
		"GOOS", "GOARCH", "GOAMD64", "GOARM64", "GOEXPERIMENT", "CGO_ENABLED")
	cmd.Dir, cmd.Env = b.dir, append(os.Environ(), b.env...)
	out, err := cmd.Output()
	var settings struct {
		GOROOT, GOVERSION, GOTOOLCHAIN, GOFLAGS, GOMOD string
		platform
	}
	if err == nil {
		err = json.Unmarshal(out, &settings)
	}
	if err != nil {
		if exit, ok := errors.AsType[*exec.ExitError](err); ok {
			err = fmt.Errorf("%w: %s", err, bytes.TrimSpace(exit.Stderr))
		}
		return fmt.Errorf("%s env does not work: %w", b.command, err)
	}
	b.goroot, b.version, b.fixed = settings.GOROOT, settings.GOVERSION, settings.GOTOOLCHAIN == "local"
	b.goFlags, b.goMod, b.platform = words.Split(settings.GOFLAGS), settings.GOMOD, settings.platform
	return nil
}

// GoFlags returns the flags that the go command adds to its command line in a directory: those of the
// variable GOFLAGS, or else those that go env -w has stored.
func GoFlags(ctx context.Context, dir string) ([]string, error) {
	b := &builder{ctx: ctx, dir: dir}
	err := b.findToolchain()
	return b.goFlags, err
}

// errNoGo is what tests report where there is nothing to build them with.
var errNoGo = errors.New("this test needs a binary with the simulated runtime, and there is no go command in PATH to build it; " +
	"add Go to PATH, or build the binary where Go is installed and run that one here: faultline warm -o FILE PACKAGE")

// gorootPrefix begins the names of links to toolchains, below builder.cache.
const gorootPrefix = "goroot-"

// leaveModuleCache gives a toolchain that the go command has downloaded another path. It
// is in the module cache, where the go command accepts no overlay.
func (b *builder) leaveModuleCache() error {
	if !strings.Contains(filepath.ToSlash(b.goroot), "/golang.org/toolchain@") {
		return nil
	}
	link := filepath.Join(b.cache, gorootPrefix+b.version)
	if to, err := os.Readlink(link); err != nil || to != b.goroot {
		made := filepath.Join(b.temp, "goroot")
		if err := errors.Join(os.Symlink(b.goroot, made), os.Rename(made, link)); err != nil {
			return fmt.Errorf("cannot link to the toolchain at %s: %w", b.goroot, err)
		}
	}
	b.goroot, b.command = link, filepath.Join(link, "bin", "go")
	b.env = append(b.env, "GOROOT="+link, "GOTOOLCHAIN=local")
	return nil
}

// withFittingToolchain calls build. If the patches do not fit the toolchain, or do not compile with it, it
// calls build again with a toolchain that they were tested with. The go command gets that one, unless
// GOTOOLCHAIN=local forbids it.
func (b *builder) withFittingToolchain(build func() error) error {
	err := build()
	unfit := &overlay.UnfitError{Version: b.version}
	if err != nil && b.version != unfit.Fitting() && ourCompileError().MatchString(err.Error()) {
		unfit.Err = fmt.Errorf("the simulated runtime does not compile with %s; use GOTOOLCHAIN=%s\n%w", b.version, unfit.Fitting(), err)
		err = unfit
	}
	if !errors.As(err, &unfit) || b.fixed {
		return err
	}
	version := unfit.Fitting()
	b.say("the simulated runtime does not support %s; building this test with %s", unfit.Version, version)
	b.env = slices.DeleteFunc(b.env, func(kv string) bool { return strings.HasPrefix(kv, "GOROOT=") || strings.HasPrefix(kv, "GOTOOLCHAIN=") })
	b.env = append(b.env, "GOTOOLCHAIN="+version)
	other := b.findToolchain()
	if other == nil {
		other = b.leaveModuleCache()
	}
	if other != nil {
		return fmt.Errorf("%w\n%s cannot be used instead: %w", err, version, other)
	}
	return build()
}

// ourCompileError matches an error of the compiler in a file of the overlay or of the patched linker.
var ourCompileError = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`(?m)overlay-[0-9a-f]{16}\S*\.go:\d+|^# cmd/link`)
})

// versionVariable tells a child process the Go version of the binary that has started it.
const versionVariable = "SIMGO_GO_VERSION"

// noteToolchain says once that this binary was built by another toolchain than the user's.
var noteToolchain = sync.OnceFunc(func() {
	if theirs := takeVariable(versionVariable); theirs != "" && theirs != runtime.Version() {
		doNotCacheResult() // a cached result would not say it
		_, _ = fmt.Fprintf(Terminal(), "faultline: this test runs with %s and its standard library, not with your %s\n", runtime.Version(), theirs)
	}
})

// updateOverlay keeps the overlay in the cache. The go command does not index packages with new
// files, so it would parse the runtime for each build.
func (b *builder) updateOverlay() (string, error) {
	id := sha256.Sum256(fmt.Appendln(nil, overlay.Checksum(), b.goroot, b.version, os.Getuid()))
	b.overlay = filepath.Join(b.cache, fmt.Sprintf("overlay-%x", id[:8]))
	touch(b.overlay)
	return overlay.Write(b.goroot, b.overlay)
}
