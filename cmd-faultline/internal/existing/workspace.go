package existing

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"go/version"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/internal/release"
)

// repository begins the paths of faultline's modules.
const repository = "github.com/hmdsefi/faultline/"

// library is the package that runs tests in a simulation, and the path of its module.
const library = repository + "faultline"

// moduleFile is a go.mod or go.work file, as the go command prints it.
type moduleFile struct {
	Go      string
	Godebug []struct{ Key, Value string }
	Use     []struct{ DiskPath string }
	Replace []replacement
}

type replacement struct {
	Old, New struct{ Path, Version string }
}

// goJSON runs the go command and decodes each value that it prints.
func goJSON[T any](ctx context.Context, args ...string) ([]T, error) {
	return decodeOutput[T](exec.CommandContext(ctx, "go", args...))
}

func decodeOutput[T any](cmd *exec.Cmd) ([]T, error) {
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("go %s: %w\n%s", cmd.Args[1], err, bytes.TrimSpace(stderr.Bytes()))
	}
	var list []T
	for d := json.NewDecoder(bytes.NewReader(out)); d.More(); {
		var v T
		if err := d.Decode(&v); err != nil {
			return nil, fmt.Errorf("go %s: %w", cmd.Args[1], err)
		}
		list = append(list, v)
	}
	return list, nil
}

// readModuleFile reads a go.mod or go.work file, and makes its directories absolute. kind is mod or work.
func readModuleFile(ctx context.Context, kind, path string) (*moduleFile, error) {
	files, err := goJSON[moduleFile](ctx, kind, "edit", "-json", path)
	if err != nil {
		return nil, err
	}
	f := &files[0]
	absolute := func(dir *string) {
		if !filepath.IsAbs(*dir) {
			*dir = filepath.Join(filepath.Dir(path), *dir)
		}
	}
	for i := range f.Use {
		absolute(&f.Use[i].DiskPath)
	}
	for i := range f.Replace {
		if to := &f.Replace[i].New; to.Version == "" {
			absolute(&to.Path)
		}
	}
	return f, nil
}

// writeWorkspace writes a workspace to dir that has the user's modules and requires faultline. So their
// go.mod files stay as they are, and so do their language versions. It returns the path of go.work. own is the
// version of this command. A vendor directory adds to the overlay.
func (r *Request) writeWorkspace(ctx context.Context, dir, own string, files *overlay) (path string, err error) {
	envs, err := goJSON[struct{ GOWORK, GOMOD string }](ctx, "env", "-C", cmp.Or(r.dir, "."), "-json", "GOWORK", "GOMOD")
	if err != nil {
		return "", err
	}
	var work *moduleFile
	env := envs[0]
	root, inWorkspace := filepath.Dir(env.GOMOD), env.GOWORK != "" && env.GOWORK != "off"
	switch {
	case inWorkspace:
		root = filepath.Dir(env.GOWORK)
		work, err = readModuleFile(ctx, "work", env.GOWORK)
	case env.GOMOD != "" && env.GOMOD != os.DevNull:
		if work, err = readModuleFile(ctx, "mod", env.GOMOD); err == nil {
			work.Use, work.Replace = []struct{ DiskPath string }{{filepath.Dir(env.GOMOD)}}, nil // those of go.mod apply anyway
		}
	default:
		err = errors.New("there is no go.mod file here or above; run faultline test in a module")
	}
	if err != nil {
		return "", err
	}
	vendored, err := readVendored(root, r.Mod, work.Go, inWorkspace)
	if err != nil {
		return "", err
	}
	requirements, err := work.useVendored(vendored, root, dir, files)
	if err != nil {
		return "", err
	}
	libraryVersion, err := work.addLibrary(ctx, dir, own)
	if err != nil {
		return "", err
	}
	servers, err := r.addServers(ctx, work, dir, own, libraryVersion)
	if err != nil {
		return "", err
	}
	work.Use = append(work.Use, struct{ DiskPath string }{dir})
	path = filepath.Join(dir, "go.work")
	err = errors.Join(
		os.WriteFile(filepath.Join(dir, "go.mod"), fmt.Appendf(nil, "module faultline.test\n\ngo %s\n\nrequire %s %s\n%s", leastGo, library, libraryVersion, requirements+servers), 0o600),
		os.WriteFile(path, work.text(), 0o600))
	if err != nil || inWorkspace || len(vendored) > 0 {
		return path, err
	}
	return path, work.hideOverlaps(ctx, root, path)
}

// addLibrary returns the version of the library to require, given that of this command. A command that
// was built in a clone takes the library from there. It copies its checksums to dir, so that no server has to confirm them.
func (f *moduleFile) addLibrary(ctx context.Context, dir, own string) (string, error) {
	_, self, _, _ := runtime.Caller(0)
	clone := filepath.Join(self, "..", "..", "..", "..", "go.work")
	if _, err := os.Stat(clone); err != nil || !filepath.IsAbs(clone) {
		if !strings.HasPrefix(own, "v") || strings.Contains(own, "+") {
			own = release.Version
		}
		return own, nil
	}
	ours, err := readModuleFile(ctx, "work", clone)
	if err != nil {
		return "", err
	}
	for _, r := range ours.Replace {
		if !slices.ContainsFunc(f.Replace, func(theirs replacement) bool { return theirs.Old.Path == r.Old.Path }) {
			f.Replace = append(f.Replace, r)
		}
	}
	sums, err := os.ReadFile(filepath.Join(filepath.Dir(clone), "services", "redis", "go.sum")) // it has those of the library too
	return release.Version, cmp.Or(err, os.WriteFile(filepath.Join(dir, "go.sum"), sums, 0o600))
}

// leastGo is the Go version that faultline needs.
const leastGo = "1.27.0"

// text returns the contents of go.work. The GODEBUG defaults remain those of the user's Go version.
func (f *moduleFile) text() []byte {
	line, debug := f.Go, map[string]string{}
	if version.Compare("go"+f.Go, "go"+leastGo) < 0 {
		line, debug["default"] = leastGo, "go1.20" // older versions have no other defaults
		if version.Compare("go"+f.Go, "go1.20") > 0 {
			debug["default"] = version.Lang("go" + f.Go)
		}
	}
	for _, d := range f.Godebug {
		debug[d.Key] = d.Value
	}
	text := fmt.Appendf(nil, "go %s\n", line)
	for key, value := range debug {
		text = fmt.Appendf(text, "godebug %s=%s\n", key, value)
	}
	for _, u := range f.Use {
		text = fmt.Appendf(text, "use %q\n", u.DiskPath)
	}
	for _, r := range f.Replace {
		text = fmt.Appendf(text, "replace %s %s => %q %s\n", r.Old.Path, r.Old.Version, r.New.Path, r.New.Version)
	}
	return text
}
