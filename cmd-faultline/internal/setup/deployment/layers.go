package deployment

import (
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/cmd-faultline/internal/setup/repo"
)

// layers are the files of an image or a container. A later layer hides what an earlier layer has at the
// same path. They exist only in memory, and name the real files that they come from.
type layers []layer

// layer is a file or a directory at an absolute path.
type layer struct {
	path  string
	kind  layerKind
	place string // of the instruction that added it, such as Dockerfile:12

	host     string                 // of a realFile
	excludes func(host string) bool // reports what .dockerignore hides below host; may be nil
	text     string                 // of a textFile
	edits    []substitution         // of a file
	binary   *binary                // of a goBinary
}

type layerKind int

const (
	emptyDir    layerKind = iota
	realFile              // a file or a directory of this machine
	textFile              // a file whose content is known
	goBinary              // the result of go build
	unknownFile           // the result of a step that init does not run, or a part of another image
)

// InDir returns the absolute path of a file in a container with that working directory.
func InDir(dir, name string) string {
	if path.IsAbs(name) {
		dir = ""
	}
	return path.Join("/", dir, name)
}

// at returns the part of a layer at a path, if it has one.
func (l layer) at(name string) (layer, bool) {
	rest, ok := repo.Below(l.path, name)
	if !ok || rest == "" || l.kind != realFile {
		return l, ok && rest == ""
	}
	l.path, l.host = name, filepath.Join(l.host, rest)
	_, err := os.Stat(l.host)
	return l, err == nil && (l.excludes == nil || !l.excludes(l.host))
}

func (l layer) isDir() bool { return l.kind == emptyDir || l.kind == realFile && repo.IsDir(l.host) }

// find returns what is at a path.
func (ls layers) find(name string) (layer, bool) {
	isParent := name == "/"
	for _, l := range slices.Backward(ls) {
		found, ok := l.at(name)
		if ok && found.kind != emptyDir {
			return found, true
		}
		_, inside := repo.Below(name, l.path)
		isParent = isParent || inside
	}
	return layer{path: name}, isParent
}

// list returns the names in a directory, in order.
func (ls layers) list(dir string) (names []string) {
	for _, l := range ls {
		if rest, _ := repo.Below(dir, l.path); rest != "" && rest != l.path {
			name, _, _ := strings.Cut(rest, "/")
			names = append(names, name)
		}
		if found, ok := l.at(dir); ok && found.kind == realFile {
			entries, _ := os.ReadDir(found.host) // a file has none
			for _, e := range entries {
				if _, ok := l.at(path.Join(dir, e.Name())); ok {
					names = append(names, e.Name())
				}
			}
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// glob returns the paths that match a pattern. A path without wildcards matches itself, even if it is missing.
func (ls layers) glob(pattern string) (matches []string) {
	if !strings.ContainsAny(pattern, "*?[") {
		return []string{pattern}
	}
	for _, dir := range ls.glob(path.Dir(pattern)) {
		for _, name := range ls.list(dir) {
			if ok, _ := path.Match(path.Base(pattern), name); ok {
				matches = append(matches, path.Join(dir, name))
			}
		}
	}
	return matches
}

// moved returns the layers that put what is at a path at another path. If nothing is there, the result is
// an unknown file.
func (ls layers) moved(from, to, place string) (result layers) {
	for _, l := range ls {
		if rest, ok := repo.Below(from, l.path); ok {
			l.path = path.Join(to, rest)
		} else if l, ok = l.at(from); ok {
			l.path = to
		} else {
			continue
		}
		l.place = place
		result = append(result, l)
	}
	if result == nil {
		return layers{{path: to, kind: unknownFile, place: place}}
	}
	return result
}

// layerInfo describes a layer to the shell. Every file is executable, and is not empty.
type layerInfo struct{ layer }

func (i layerInfo) Name() string { return path.Base(i.path) }

func (i layerInfo) Size() int64 { return 1 }

func (i layerInfo) ModTime() time.Time { return time.Time{} }

func (i layerInfo) IsDir() bool { return i.isDir() }

func (i layerInfo) Sys() any { return nil }

func (i layerInfo) Mode() fs.FileMode {
	if i.isDir() {
		return fs.ModeDir | 0o755
	}
	return 0o755
}
