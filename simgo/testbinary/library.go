package testbinary

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/internal/release"
)

// faultline init gives each repository a copy of the library. The go command would compile every copy again, because
// the directory of a package is part of its key in the build cache. So a build takes the library from a directory in our
// cache, which is named after the contents of the copy.

// shareLibrary returns entries for the overlay that point the main module at the shared copy of its library.
// It returns none if the module has no copy.
func (b *builder) shareLibrary(flags []string) (map[string]string, error) {
	if !b.canShareLibrary(flags) {
		return nil, nil
	}
	dir, modules, err := b.findLibrary()
	if err != nil || modules == nil {
		return nil, err
	}
	shared, err := b.cacheLibrary(dir)
	if err != nil {
		return nil, nil // the go command builds the module's own copy, or says what is wrong with it
	}
	edit := []string{"mod", "edit", "-print"}
	for _, name := range modules {
		edit = append(edit, "-replace="+repository+name+"="+filepath.Join(shared, name))
	}
	text, err := b.output(b.dir, nil, b.command, edit...)
	if err != nil {
		return nil, err
	}
	file := filepath.Join(b.temp, "shared.mod")
	return map[string]string{b.goMod: file}, os.WriteFile(file, text, 0o600)
}

// canShareLibrary reports whether go.mod names a copy of the library, and nothing else has to agree with that file.
func (b *builder) canShareLibrary(flags []string) bool {
	text, _ := os.ReadFile(b.goMod) // there is none outside of a module
	if !bytes.Contains(text, []byte(release.CopyDir)) || b.isForDebugger(flags) {
		return false
	}
	if strings.Contains(b.cache, "@") { // go mod edit would take the rest for a version
		return false
	}
	for _, name := range []string{"mod", "modfile", "overlay"} {
		if b.flag(flags, name) != "" {
			return false
		}
	}
	if _, err := os.Stat(filepath.Join(filepath.Dir(b.goMod), "vendor")); err == nil {
		return false
	}
	mainModules, err := b.output(b.dir, nil, b.command, "list", "-m")
	return err == nil && len(bytes.Fields(mainModules)) == 1
}

// findLibrary returns the directory of the main module's copy, and the modules that go.mod takes from there.
func (b *builder) findLibrary() (dir string, modules []string, err error) {
	text, err := b.output(b.dir, nil, b.command, "mod", "edit", "-json")
	if err != nil {
		return "", nil, err
	}
	var file struct {
		Replace []struct {
			Old, New struct{ Path, Version string }
		}
	}
	if err := json.Unmarshal(text, &file); err != nil {
		return "", nil, fmt.Errorf("cannot read %s: %w", b.goMod, err)
	}
	for _, r := range file.Replace {
		name, isOurs := strings.CutPrefix(r.Old.Path, repository)
		if !isOurs {
			continue
		}
		root, isNamed := strings.CutSuffix(r.New.Path, "/"+name)
		isCopy := isNamed && strings.HasPrefix(root, ".") && strings.HasSuffix(root, release.CopyDir)
		if !isCopy || r.Old.Version != "" || dir != "" && root != dir {
			return "", nil, nil // the user has changed what faultline init wrote
		}
		dir, modules = root, append(modules, name)
	}
	return filepath.Join(filepath.Dir(b.goMod), dir), modules, nil
}

// cacheLibrary returns a directory of the cache that has the same files as dir.
func (b *builder) cacheLibrary(dir string) (string, error) {
	hash, err := hashDir(dir)
	if err != nil {
		return "", err
	}
	shared := filepath.Join(b.cache, "library-"+hash)
	if found, err := hashDir(shared); err == nil && found != hash { // stacks point there, so somebody may have edited it
		if err := os.RemoveAll(shared); err != nil {
			return "", err
		}
	}
	if !touch(shared) {
		made := filepath.Join(b.temp, "library")
		if err := os.CopyFS(made, os.DirFS(dir)); err != nil {
			return "", err
		}
		if copied, err := hashDir(made); err != nil || copied != hash {
			return "", fmt.Errorf("%s has changed while it was copied", dir)
		}
		if err := os.Rename(made, shared); err != nil && !touch(shared) { // unless another test was faster
			return "", err
		}
	}
	b.ownLibrary, b.sharedLibrary = dir, shared
	return shared, nil
}

// hashDir returns a hash of the names and the contents of all files below a directory.
func hashDir(dir string) (string, error) {
	hash := sha256.New()
	err := fs.WalkDir(os.DirFS(dir), ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		if !d.Type().IsRegular() {
			return fmt.Errorf("%s is not a regular file", name)
		}
		text, err := os.ReadFile(filepath.Join(dir, name))
		_, _ = fmt.Fprintf(hash, "%q %d\n%s", name, len(text), text) // a hash accepts everything
		return err
	})
	return fmt.Sprintf("%x", hash.Sum(nil)[:16]), err
}

// ownDir returns the directory in the module's own copy, if a file belongs to the shared copy.
func (b *builder) ownDir(file string) (dir string, isShared bool) {
	rest, isShared := strings.CutPrefix(filepath.Dir(file), b.sharedLibrary)
	return b.ownLibrary + rest, isShared && b.sharedLibrary != ""
}

// newerSource returns a Go file of a directory that was modified after a time, or "".
func newerSource(dir string, t time.Time) string {
	entries, _ := os.ReadDir(dir)
	for _, e := range entries {
		if info, err := e.Info(); err == nil && filepath.Ext(e.Name()) == ".go" && info.ModTime().After(t) {
			return filepath.Join(dir, e.Name())
		}
	}
	return ""
}
