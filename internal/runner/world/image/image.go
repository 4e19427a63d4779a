// Package image holds what a container image gives a command: its files, its arguments and its
// environment.
package image

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"

	"github.com/hmdsefi/faultline/internal/textfile"
	"github.com/hmdsefi/faultline/simdisk"
	"github.com/hmdsefi/faultline/simgo"
)

// Launch returns how a command starts on a node. It expands $(NAME) as Kubernetes does: an unknown
// name stays as it is. The variables hide results with the same name.
func Launch(node string, args, env []string, results Results) simgo.Launch {
	var launch simgo.Launch
	pairs := results.pairs()
	for _, variable := range append([]string{"HOSTNAME=" + node}, env...) {
		name, value, _ := strings.Cut(variable, "=")
		value = expand(value, pairs)
		launch.Env = append(launch.Env, name+"="+value)
		pairs = append([]string{"$(" + name + ")", value}, pairs...)
	}
	for _, arg := range args {
		launch.Args = append(launch.Args, expand(arg, pairs))
	}
	return launch
}

func expand(text string, pairs []string) string {
	if !strings.Contains(text, "$(") {
		return text
	}
	return strings.NewReplacer(pairs...).Replace(text)
}

// Files are files and directories for the disk of a node.
type Files []file

type file struct {
	name string // on the volume, without a leading slash
	mode fs.FileMode
	data []byte
}

// volumeName returns what a volume calls a path of a program.
func volumeName(name string) (string, error) {
	if name == "" || strings.ContainsRune(name, 0) {
		return "", errors.New("that is not a path; write one such as /etc/api/config.yaml")
	}
	return path.Join(".", path.Clean("/"+name)), nil
}

// File returns one file.
func File(name, content string) (Files, error) {
	name, err := volumeName(name)
	return Files{{name: name, mode: 0o644, data: []byte(content)}}, err
}

// Dir returns one empty directory.
func Dir(name string) (Files, error) {
	name, err := volumeName(name)
	return Files{{name: name, mode: fs.ModeDir}}, err
}

// maxCopied is the size of the largest file that is copied, in bytes.
const maxCopied = 1 << 30

// Copy reads a real file or directory. It follows symbolic links. Of the permissions it keeps only
// what git keeps, so that a seed means the same in every clone.
func Copy(from, to string) (Files, error) {
	to, err := volumeName(to)
	if err != nil {
		return nil, err
	}
	info, err := os.Stat(from)
	switch {
	case err != nil:
		return nil, err
	case info.Mode().IsRegular():
		data, err := textfile.ReadBytes(from, maxCopied)
		if info.Mode()&0o100 != 0 {
			return Files{{name: to, mode: 0o755, data: data}}, err
		}
		return Files{{name: to, mode: 0o644, data: data}}, err
	case !info.IsDir():
		return nil, fmt.Errorf("%s is neither a file nor a directory", from)
	}
	entries, err := os.ReadDir(from)
	if err != nil {
		return nil, err
	}
	files := Files{{name: to, mode: fs.ModeDir}}
	for _, e := range entries {
		more, err := Copy(filepath.Join(from, e.Name()), path.Join(to, e.Name()))
		if err != nil {
			return nil, err
		}
		files = append(files, more...)
	}
	return files, nil
}

// Names returns what a volume calls the files.
func (files Files) Names() (names []string) {
	for _, f := range files {
		names = append(names, f.name)
	}
	return names
}

// Write writes the files durably, at once in virtual time.
func (files Files) Write(v *simdisk.Volume) error {
	for _, f := range files {
		if err := f.write(v); err != nil {
			return err
		}
	}
	return nil
}

// Restore writes the files that are missing.
func (files Files) Restore(v *simdisk.Volume) error {
	for _, f := range files {
		if _, info, err := v.Resolve(f.name, true); err == nil && info != nil {
			continue
		}
		if err := f.write(v); err != nil {
			return err
		}
	}
	return nil
}

// write renames a file into place, so that a fault at a disk operation cannot leave a part of it.
func (f *file) write(v *simdisk.Volume) error {
	dir := f.name
	if !f.mode.IsDir() {
		dir = path.Dir(dir)
	}
	if err := v.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	if !f.mode.IsDir() {
		temp := f.name + ".faultline"
		out, err := v.OpenFile(temp, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, f.mode)
		if err != nil {
			return err
		}
		_, err = out.Write(f.data)
		if err := errors.Join(err, out.Sync(), out.Close()); err != nil {
			return err
		}
		if err := v.Rename(temp, f.name); err != nil {
			return err
		}
	}
	for ; dir != "."; dir = path.Dir(dir) {
		if err := v.SyncDir(dir); err != nil {
			return err
		}
	}
	return v.SyncDir(".")
}
