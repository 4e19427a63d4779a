// Package existing runs the existing tests of a module in simulations, without changing the module.
//
// An overlay adds one file to each package, which imports package faultline. A temporary workspace
// provides that package. When it finds the settings of package suite in the environment, it takes over
// the test binary.
package existing

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/simgo/testbinary"
)

// Result is how the tests have ended.
type Result struct {
	Outcomes []protocol.Outcome // by package and name
	Failed   bool               // go test has failed
}

// Run runs the tests of a request in the current directory. version is the version of this command.
func Run(ctx context.Context, r *Request, version string, stdout, stderr io.Writer) (*Result, error) {
	dir, err := os.MkdirTemp("", "faultline-test-")
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	work, err := writeWorkspace(ctx, dir, version)
	if err != nil {
		return nil, err
	}
	overlay, err := writeOverlay(ctx, dir, r)
	if err != nil {
		return nil, err
	}
	settings := r.settings(filepath.Join(dir, "outcomes.jsonl"))
	env := append(settings.Environment(), "GOWORK="+work, "FAULTLINE_PROGRAMS=required", testbinary.RepeatRaces())
	env = append(env, r.Settings...)
	err = testbinary.Test(ctx, testbinary.Options{
		// Runs have a watchdog of their own, and the go command does not know what simulated tests read.
		Flags:    slices.Concat([]string{"-mod=readonly", "-timeout=" + max(r.Timeout, 0).String(), "-count=1"}, r.Flags, r.selection(), []string{"-overlay=" + overlay}),
		Packages: slices.Concat(r.Packages, r.Args),
		Log:      stderr,
	}, env, stdout, stderr)
	var exit *exec.ExitError
	if err != nil && !errors.As(err, &exit) {
		return nil, err
	}
	outcomes, err := settings.Recorded()
	slices.SortFunc(outcomes, func(a, b protocol.Outcome) int {
		return cmp.Or(cmp.Compare(a.Package, b.Package), cmp.Compare(a.Test, b.Test))
	})
	return &Result{outcomes, exit != nil}, err
}

// settings returns what the test binaries need to know.
func (r *Request) settings(outcomes string) *protocol.Suite {
	s := &protocol.Suite{Outcomes: outcomes, Run: r.Run, Skip: r.Skip, Timeout: r.Timeout, WarnOnLeaks: r.WarnOnLeaks, Work: os.Getenv("GOWORK"), Args: r.Args}
	s.Command = append([]string{"faultline", "test"}, r.build()...)
	if slices.Contains(r.Flags, "-short") {
		s.Command = append(s.Command, "-short")
	}
	if r.WarnOnLeaks {
		s.Command = append(s.Command, "--leaks=warn")
	}
	if r.Timeout > 0 {
		s.Command = append(s.Command, "-timeout="+r.Timeout.String())
	}
	if r.Skip != "" {
		s.Command = append(s.Command, "-skip="+r.Skip)
	}
	return s
}

// writeOverlay writes an overlay to dir that makes the tests of each package import the library. It
// includes the user's own overlay, and returns the path of the file.
func writeOverlay(ctx context.Context, dir string, r *Request) (string, error) {
	type listed struct {
		Dir, Name                 string
		TestGoFiles, XTestGoFiles []string
	}
	packages, err := goJSON[listed](ctx, slices.Concat([]string{"list", "-find", "-json=Dir,Name,TestGoFiles,XTestGoFiles"}, r.build(), r.Packages)...)
	if err != nil {
		return "", err
	}
	overlay := struct{ Replace map[string]string }{map[string]string{}}
	for _, flag := range r.Flags {
		if theirs, ok := strings.CutPrefix(flag, "-overlay="); ok {
			text, err := os.ReadFile(theirs)
			if err = cmp.Or(err, json.Unmarshal(text, &overlay)); err != nil {
				return "", fmt.Errorf("cannot read the overlay %s: %w", theirs, err)
			}
		}
	}
	for _, p := range packages {
		if len(p.TestGoFiles)+len(p.XTestGoFiles) == 0 {
			continue
		}
		file := filepath.Join(dir, p.Name+".txt")
		if err := os.WriteFile(file, fmt.Appendf(nil, "package %s_test\n\nimport _ %q\n", p.Name, library), 0o600); err != nil {
			return "", err
		}
		overlay.Replace[filepath.Join(p.Dir, "faultline_simulated_test.go")] = file
	}
	text, err := json.Marshal(overlay)
	path := filepath.Join(dir, "overlay.json")
	return path, cmp.Or(err, os.WriteFile(path, text, 0o600))
}
