package testbinary

import (
	"context"
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hmdsefi/faultline/internal/filelock"
)

const (
	// buildLog names the environment variable for the file that toolexec logs to.
	buildLog  = "SIMGO_BUILD_LOG"
	stepsFile = "steps" // below builder.temp
	// overlayVariable tells toolexec the directory of the overlay, whose files are not the user's.
	overlayVariable = "SIMGO_OVERLAY"
	// firstProgress is how long a build takes before it says that it goes on.
	firstProgress = 20 * time.Second
)

// steps follows a build, and tells the user about it if it takes long.
type steps struct {
	b       *builder
	file    string // one line for each package that was compiled
	runtime string // exists once the standard library has been compiled with these flags
	release func() // releases the lock of the runtime; nil unless this build holds it
	stop    context.CancelFunc
	stopped sync.WaitGroup

	hasLinker atomic.Bool
}

// startLog begins to follow a build. Builds that compile the same standard library
// wait for each other, so that go test ./... does not compile it once for each package.
func (b *builder) startLog(flags []string) (*steps, error) {
	s := &steps{b: b, file: filepath.Join(b.temp, stepsFile)}
	if err := os.WriteFile(s.file, nil, 0o600); err != nil {
		return nil, err
	}
	s.runtime = filepath.Join(b.cache, "runtime-"+b.runtimeID(flags))
	if !touch(s.runtime) {
		if err := s.lock(); err != nil {
			return nil, err
		}
	}
	var ctx context.Context
	ctx, s.stop = context.WithCancel(b.ctx)
	s.stopped.Go(func() { s.report(ctx) })
	return s, nil
}

// lock waits until no other process compiles the same standard library.
func (s *steps) lock() (err error) {
	s.release, err = filelock.Lock(s.runtime+".lock", func() {
		s.b.say("waiting for another process that builds the simulated runtime")
	})
	if err != nil {
		return err
	}
	if touch(s.runtime) { // built meanwhile
		s.unlock()
		return nil
	}
	s.b.say("building this test with a simulated runtime: a patched copy of %s's, in this test binary only. "+
		"The first build takes about a minute, later ones take seconds", s.b.version)
	return nil
}

func (s *steps) unlock() {
	if s.release != nil {
		s.release()
		s.release = nil
	}
}

// report says from time to time how far the build is, and less and less often.
func (s *steps) report(ctx context.Context) {
	start := time.Now()
	limit, _ := time.ParseDuration(flagValue("timeout"))
	for wait := firstProgress; ; wait *= 2 {
		select {
		case <-ctx.Done():
			return
		case <-time.After(wait):
			tools, _ := os.ReadFile(s.file + ".tools") // missing until a tool has run
			after, step := time.Since(start).Round(time.Second), "building the linker, once for each Go release"
			if s.hasLinker.Load() {
				step = currentStep(string(tools)) + s.b.compilation.Load().remaining(ctx)
			}
			s.b.say("still building after %v: %s%s", after, step, deadlineNote(after, limit))
		}
	}
}

// currentStep says what a build is doing. tools has a line for each tool that has begun to work on a package.
func currentStep(tools string) string {
	var inC []string // packages between cgo and the compiler
	step, compiled := "loading packages", 0
	for line := range strings.Lines(tools) {
		switch tool, pkg, _ := strings.Cut(strings.TrimSpace(line), " "); {
		case tool == "cgo" && !slices.Contains(inC, pkg):
			inC = append(inC, pkg)
		case tool == "compile":
			compiled++
			step, inC = fmt.Sprintf("compiling package %d, %s", compiled, pkg), slices.DeleteFunc(inC, func(p string) bool { return p == pkg })
		case tool == "link":
			step = "linking"
		}
	}
	if len(inC) > 0 {
		return "compiling the C code of " + strings.Join(inC, ", ")
	}
	return step
}

// deadlineNote says what to do when a build may take longer than the test, whose limit is 0 for
// none. Otherwise it is empty.
func deadlineNote(after, limit time.Duration) string {
	if limit <= 0 || after < limit/5 {
		return ""
	}
	return fmt.Sprintf("; go test ends this test after %v: to build without a limit, run 'faultline warm' first, or set -timeout", limit)
}

// done notes that the build has succeeded.
func (s *steps) done() error {
	if s.release != nil {
		return os.WriteFile(s.runtime, nil, 0o644)
	}
	return nil
}

func (s *steps) close() {
	s.stop()
	s.stopped.Wait()
	s.unlock()
}

// changedSince returns a source file that was compiled and is newer than a time, if there
// is one.
func (b *builder) changedSince(t time.Time) string {
	text, _ := os.ReadFile(filepath.Join(b.temp, stepsFile))
	for line := range strings.Lines(string(text)) {
		changed, name, _ := strings.Cut(strings.TrimSpace(line), " ")
		if dir, isShared := b.ownDir(name); isShared { // the time of the shared file only says when it was copied
			if name = newerSource(dir, t); name != "" {
				return name
			}
		} else if ns, err := strconv.ParseInt(changed, 10, 64); err == nil && ns > t.UnixNano() {
			return name
		}
	}
	return ""
}

// runtimeID names what a first build compiles: the overlay, a shared library, and the settings for both.
func (b *builder) runtimeID(flags []string) string {
	h := sha256.New()
	_, _ = fmt.Fprintln(h, b.overlay, b.sharedLibrary, b.platform, b.isForDebugger(flags))
	for _, name := range []string{"race", "asan", "msan", "gcflags", "asmflags", "trimpath"} {
		_, _ = fmt.Fprintf(h, "%s=%s\n", name, b.flag(flags, name))
	}
	return fmt.Sprintf("%x", h.Sum(nil)[:8])
}
