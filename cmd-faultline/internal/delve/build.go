package delve

import (
	"bytes"
	"context"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/simgo/testbinary"
)

// simulator lists the modules that stay optimized, also where they are in the workspace.
var simulator = []string{"kernel", "simnet", "simdisk", "simgo", "fault", "history", "faultline", "artifact", "timeline", "shrink", "strictjson", "human", "internal"}

func (s *Session) binary() string { return filepath.Join(s.Temp, "test.exe") } // Windows needs the extension

// build builds the test binary. If it is for a launcher, build returns the environment of the go
// command that makes it so.
func (s *Session) build(ctx context.Context) (target []string, err error) {
	goFlags, err := testbinary.GoFlags(ctx, s.Dir)
	if err != nil {
		return nil, err
	}
	flags := append(slices.Clone(s.Flags), "-trimpath=false", "-ldflags="+strings.TrimSpace(userLinkerFlags(append(goFlags, s.Flags...))+" -s=false -w=false"))
	for _, pattern := range s.Debugged {
		flags = append(flags, "-gcflags="+pattern+"=-N -l")
	}
	exempt, err := s.stayOptimized(ctx)
	if err != nil {
		return nil, err
	}
	flags = append(flags, exempt...)
	for _, name := range simulator {
		flags = append(flags, "-gcflags=github.com/hmdsefi/faultline/"+name+"/...=")
	}
	// Delve would warn at each stop of faultline that the function is optimized.
	flags = append(flags, "-gcflags=std=", "-gcflags=github.com/hmdsefi/faultline/internal/runner/stops=-N -l")
	_, _ = fmt.Fprintln(s.Err, "faultline: building the test for the debugger")
	if !s.Simulated {
		_, err := goCommand(ctx, s.Dir, s.BuildEnv, slices.Concat([]string{"test", "-c", "-vet=off", "-o", s.binary()}, flags, []string{"."})...)
		return nil, err
	}
	if target, err = testbinary.LauncherEnv(flags); err != nil {
		return nil, err
	}
	return target, testbinary.Build(ctx, testbinary.Options{
		Dir:      s.Dir,
		Packages: []string{"."},
		Flags:    flags,
		Env:      s.BuildEnv,
		Output:   s.binary(),
		Log:      s.Err,
	})
}

// userLinkerFlags returns the value of -ldflags among the flags.
func userLinkerFlags(flags []string) (value string) {
	for _, f := range flags {
		if v, ok := strings.CutPrefix(strings.TrimLeft(f, "-"), "ldflags="); ok {
			value = v
		}
	}
	return value
}

// goCommand runs the go command and returns its output.
func goCommand(ctx context.Context, dir string, env []string, args ...string) ([]byte, error) {
	cmd := exec.CommandContext(ctx, "go", args...)
	var problems bytes.Buffer
	cmd.Dir, cmd.Stderr = dir, &problems
	cmd.Env = append(cmd.Environ(), env...)
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("go %s: %w\n%s", args[0], err, bytes.TrimSpace(append(problems.Bytes(), out...)))
	}
	return out, nil
}
