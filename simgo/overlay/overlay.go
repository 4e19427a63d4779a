// Package overlay patches the Go runtime and standard library for one test binary,
// by means of the go command's -overlay flag, so that a simulation decides what they
// leave to chance: which goroutine runs next, which case a select takes, the order of
// maps, random numbers and the time. The installed toolchain stays as it is.
//
// The edits are in patches, one file for each area, and in patches/linker. The code that
// they call is in _added, in the folders of the packages that it becomes part of.
//
// Nothing that an observer does may change a program. README.md lists the state of the patched
// runtime, and says for each part who owns it or why it is safe to share.
package overlay

import (
	"crypto/sha256"
	"embed"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"
)

//go:embed patches
var patches embed.FS

//go:embed _added
var added embed.FS

// Write writes the overlay for the toolchain at goroot to dir, which it creates, and
// returns the path of the file for -overlay. It writes nothing if an edit does not fit
// the toolchain. Files that have not changed keep their time.
func Write(goroot, dir string) (string, error) {
	release, err := releaseOf(goroot)
	if err != nil {
		return "", err
	}
	files, err := patched(release, os.DirFS(filepath.Join(goroot, "src")))
	if err != nil {
		return "", err
	}
	file, err := write(files, filepath.Join(goroot, "src"), dir)
	if err != nil {
		return "", fmt.Errorf("overlay: cannot write the patched files: %w; choose a directory that can be written to", err)
	}
	return file, nil
}

// Checksum returns a hash of the patches and the added files. Overlays with different checksums need
// different directories.
func Checksum() string {
	h := sha256.New()
	for _, files := range []embed.FS{patches, added} {
		_ = fs.WalkDir(files, ".", func(name string, _ fs.DirEntry, _ error) error { // embedded files can be read
			text, _ := files.ReadFile(name) // empty for a directory
			_, _ = fmt.Fprintf(h, "%s %d\n%s", name, len(text), text)
			return nil
		})
	}
	return fmt.Sprintf("%x", h.Sum(nil))
}

// Linker returns the patched files of the linker of the toolchain at goroot, by their path below
// GOROOT/src. They are no part of the overlay.
func Linker(goroot string) (map[string]string, error) {
	release, err := releaseOf(goroot)
	if err != nil {
		return nil, err
	}
	return edited(os.DirFS(filepath.Join(goroot, "src")), "linker", release)
}

// patched returns the contents of all files that differ from those of the release, or
// are new, by their path below GOROOT/src. An [UnfitError] lists every edit that does not fit,
// of the linker too. A new minor release is unfit in any case, and is tried with the newest edits.
func patched(version string, src fs.FS) (map[string]string, error) {
	problem := version + " differs from the release that the patches were written for"
	_, supported := testedLike(version)
	if !supported {
		problem = fmt.Sprintf("Go version %q is not supported", version)
	}
	files, err := edited(src, ".", version)
	_, linkerErr := edited(src, "linker", version)
	if err = errors.Join(err, linkerErr); err != nil || !supported {
		advice := fmt.Errorf("overlay: %s; use %s, for example with GOTOOLCHAIN=%s", problem, strings.Join(tested, " or "), tested[0])
		return nil, &UnfitError{version, errors.Join(advice, err)}
	}
	return files, addFiles(files)
}

// edited returns the files of a release that the edits in a folder of patches change.
func edited(src fs.FS, folder, release string) (map[string]string, error) {
	edits, err := editsIn(folder, release)
	if err != nil {
		return nil, err
	}
	files := map[string]string{}
	var errs []error
	for _, e := range edits {
		text, ok := files[e.file]
		if !ok {
			original, err := fs.ReadFile(src, e.file)
			if err != nil {
				errs = append(errs, fmt.Errorf("%s: %w", e.place, err))
				continue
			}
			text = string(original)
		}
		if files[e.file], err = e.apply(text); err != nil {
			errs = append(errs, err)
		}
	}
	return files, errors.Join(errs...)
}

// addFiles adds the files that are new.
func addFiles(files map[string]string) error {
	return fs.WalkDir(added, "_added", func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		text, err := added.ReadFile(name)
		if name == tableFile {
			text = withVersion(text)
		}
		files[strings.TrimPrefix(name, "_added/")] = string(text)
		return err
	})
}

// write writes the files and the list that the go command reads.
func write(files map[string]string, src, dir string) (string, error) {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return "", err
	}
	replace := map[string]string{}
	// The compiler writes the path of a replaced file into what it builds, and the build cache
	// finds that by the text alone. The runtime tells by the path what the standard library is.
	where := fmt.Sprintf("\n// For the toolchain whose packages are in %q.\n", src)
	for name, text := range files {
		to := filepath.Join(dir, filepath.FromSlash(name))
		if err := writeChanged(to, text+where); err != nil {
			return "", err
		}
		replace[filepath.Join(src, filepath.FromSlash(name))] = to
	}
	list, err := json.MarshalIndent(map[string]any{"Replace": replace}, "", "\t")
	if err != nil {
		return "", err
	}
	file := filepath.Join(dir, "overlay.json")
	return file, writeChanged(file, string(list))
}

// writeChanged writes a file unless it has this text already. A reader sees the old
// file or the new one, never a part.
func writeChanged(file, text string) error {
	if old, err := os.ReadFile(file); err == nil && string(old) == text {
		return nil
	}
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		return err
	}
	temp, err := os.CreateTemp(filepath.Dir(file), path.Base(file)+".*")
	if err != nil {
		return err
	}
	_, err = temp.WriteString(text)
	err = errors.Join(err, temp.Close())
	if err == nil {
		err = os.Rename(temp.Name(), file)
	}
	if err != nil {
		_ = os.Remove(temp.Name())
	}
	return err
}
