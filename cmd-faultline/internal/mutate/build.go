package mutate

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/hmdsefi/faultline/simgo/testbinary"
)

// build builds the test with all switches, and returns the path of the binary. The go command reads the rewritten
// files from an overlay.
func (p *project) build(ctx context.Context, o *Options, temp string) (string, error) {
	contents, err := p.overlay(ctx)
	if err != nil {
		return "", err
	}
	overlay := struct{ Replace map[string]string }{map[string]string{}}
	for name, content := range contents {
		overlay.Replace[name] = filepath.Join(temp, fmt.Sprintf("%d-%s", len(overlay.Replace), filepath.Base(name)))
		if err := os.WriteFile(overlay.Replace[name], content, 0o600); err != nil {
			return "", err
		}
	}
	text, _ := json.Marshal(overlay) // it has only strings
	file, binary := filepath.Join(temp, "overlay.json"), filepath.Join(temp, "mutants.test")
	if err := os.WriteFile(file, text, 0o600); err != nil {
		return "", err
	}
	flags := append(slices.Clip(o.Flags), "-overlay="+file)
	return binary, testbinary.Build(ctx, testbinary.Options{Dir: p.test.Dir, Flags: flags, Output: binary, Log: o.Log})
}

// overlay returns the content of each file that the build must see otherwise.
func (p *project) overlay(ctx context.Context) (map[string][]byte, error) {
	contents := map[string][]byte{}
	copies := map[string]string{} // by the path of the module
	for _, f := range p.files {
		dir, m := f.pkg.Dir, f.pkg.Module
		if m.isInCache() {
			root, err := copyOf(m)
			if err != nil {
				return nil, fmt.Errorf("cannot copy %s: %w", m.Path, err)
			}
			copies[m.Path], dir = root, root+strings.TrimPrefix(dir, m.Dir)
		}
		contents[filepath.Join(dir, filepath.Base(f.path))] = f.rewritten()
		contents[filepath.Join(dir, helperFile)] = helpers(f.pkg.Name)
	}
	if len(copies) == 0 {
		return contents, nil
	}
	file, content, err := p.replacing(ctx, copies)
	contents[file] = content
	return contents, err
}

// copyOf returns a copy of a module outside of the module cache. The name of its directory has the version, because
// the simulator tells a dependency from the user's own code by that.
func copyOf(m *module) (string, error) {
	entry, err := testbinary.CachePath("sources", "mutate "+m.Dir)
	if err != nil {
		return "", err
	}
	root := filepath.Join(entry, path.Base(m.Path)+"@"+m.version())
	if _, err := os.Stat(root); err == nil {
		return root, nil
	}
	if err := os.MkdirAll(entry, 0o755); err != nil {
		return "", err
	}
	made, err := os.MkdirTemp(entry, "")
	if err != nil {
		return "", err
	}
	defer func() { _ = os.RemoveAll(made) }()
	if err := os.CopyFS(made, os.DirFS(m.Dir)); err != nil {
		return "", err
	}
	if _, err := os.Stat(filepath.Join(made, "go.mod")); errors.Is(err, fs.ErrNotExist) {
		if err := os.WriteFile(filepath.Join(made, "go.mod"), fmt.Appendf(nil, "module %q\n", m.Path), 0o644); err != nil {
			return "", err
		}
	}
	if err := os.Rename(made, root); err != nil && !errors.Is(err, fs.ErrExist) { // another command may have been faster
		return "", err
	}
	return root, nil
}

// replacing returns the go.work or go.mod of the test, and a content for it that replaces modules by directories.
func (p *project) replacing(ctx context.Context, dirs map[string]string) (file string, content []byte, err error) {
	out, err := output(ctx, p.test.Dir, "go", "env", "GOWORK", "GOMOD")
	if err != nil {
		return "", nil, err
	}
	work, mod, _ := strings.Cut(strings.TrimSuffix(string(out), "\n"), "\n")
	file, edit := mod, []string{"mod", "edit", "-print"}
	if work != "" && work != "off" {
		file, edit[0] = work, "work"
	}
	// The go command would take the @ in a directory for the beginning of a version.
	placeholder := func(module string) string { return "/faultline-copy/" + module + "/." }
	for _, module := range slices.Sorted(maps.Keys(dirs)) {
		edit = append(edit, "-replace="+module+"="+placeholder(module))
	}
	content, err = output(ctx, p.test.Dir, "go", edit...)
	for module, dir := range dirs {
		content = bytes.ReplaceAll(content, []byte(placeholder(module)), []byte(strconv.Quote(dir)))
	}
	return file, content, err
}
