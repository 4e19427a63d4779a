package existing

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/internal/accepted"
	"github.com/hmdsefi/faultline/simgo/testbinary"
)

// isVolatile reports whether an input changes from run to run without any edit. go test ignores all files outside of
// the module, but a test may well have its fixtures there. workspace is the temporary directory of this command.
func isVolatile(in testbinary.Input, module, workspace string) bool {
	path := filepath.Clean(in.Name)
	if in.Op != testbinary.OpenFile && in.Op != testbinary.StatFile || isBelow(path, module) {
		return false
	}
	return isBelow(os.TempDir(), path) || slices.ContainsFunc([]string{"/proc", "/sys", "/dev", workspace}, func(dir string) bool {
		return isBelow(path, dir)
	})
}

// isBelow reports whether a path is a directory, or lies in it.
func isBelow(path, dir string) bool {
	rel, err := filepath.Rel(dir, path)
	return err == nil && filepath.IsLocal(rel)
}

// entriesOf returns the entries of the module's directories that are among the inputs. They count as they do for go test,
// because a test may list them for a child process to read.
func entriesOf(inputs []testbinary.Input, module string) (entries []testbinary.Input) {
	for _, in := range inputs {
		if in.Op != testbinary.OpenFile || !isBelow(in.Name, module) {
			continue
		}
		list, _ := os.ReadDir(in.Name) // most inputs are files
		for _, e := range list {
			entries = append(entries, testbinary.Input{Op: testbinary.StatFile, Name: filepath.Join(in.Name, e.Name())})
		}
	}
	return entries
}

// stateOf returns a digest of inputs as they are now. ok is false if the list is incomplete.
func stateOf(inputs []testbinary.Input) (digest string, ok bool) {
	hash := sha256.New()
	for _, in := range inputs {
		var state string
		switch in.Op {
		case testbinary.GetVariable, testbinary.MissVariable:
			value, isSet := os.LookupEnv(in.Name)
			state = fmt.Sprintln(isSet, value)
		case testbinary.ListVariables:
			state = fmt.Sprintf("%q", slices.Sorted(slices.Values(os.Environ())))
		case testbinary.OpenFile, testbinary.StatFile:
			if info, err := os.Stat(in.Name); err == nil {
				state = fileState(in, info)
			}
		default:
			return "", false
		}
		_, _ = fmt.Fprintf(hash, "%q %q\n", in, state) // a hash takes everything
	}
	return fmt.Sprintf("%x", hash.Sum(nil)), true
}

// changedSince reports whether a file among the inputs was written, added or removed after a moment. Outside of the
// module only writes count, because other programs use those directories.
func changedSince(inputs []testbinary.Input, module string, moment time.Time) bool {
	return slices.ContainsFunc(inputs, func(in testbinary.Input) bool {
		if in.Op != testbinary.OpenFile && in.Op != testbinary.StatFile {
			return false
		}
		info, err := os.Stat(in.Name)
		if err != nil {
			info, err = os.Stat(filepath.Dir(in.Name))
		}
		return err == nil && info.ModTime().After(moment) && (!info.IsDir() || isBelow(in.Name, module))
	})
}

// largeFile is the size above which a file counts only with its size and its modification time, as all files do for go test.
const largeFile = 16 << 20

// fileState describes a file that exists.
func fileState(in testbinary.Input, info os.FileInfo) string {
	target, _ := os.Readlink(in.Name)
	state := fmt.Sprintln(info.Mode(), target)
	if info.IsDir() {
		if in.Op == testbinary.OpenFile {
			entries, err := os.ReadDir(in.Name)
			state += fmt.Sprintln(entries, err)
		}
		return state
	}
	if info.Size() > largeFile || !isReadByFaultline(in.Name) {
		state += fmt.Sprintln(info.Size(), info.ModTime().UnixNano())
	}
	if info.Mode().IsRegular() && info.Size() <= largeFile {
		content, err := os.ReadFile(in.Name)
		state += fmt.Sprintln(sha256.Sum256(content), err)
	}
	return state
}

// isReadByFaultline reports whether faultline itself reads a file. Its modification time does not count, because that
// differs in each checkout of a CI job.
func isReadByFaultline(path string) bool {
	name := filepath.Base(path)
	isPin := strings.Contains(filepath.ToSlash(path)+"/", "/testdata/faultline/")
	return isPin || name == "go.mod" || name == accepted.FileName || strings.HasSuffix(name, ".go")
}
