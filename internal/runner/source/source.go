// Package source finds the code at a place that a trace names, such as store.go:170.
package source

import (
	"debug/elf"
	"debug/gosym"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/previous"
	"github.com/hmdsefi/faultline/simgo"
)

const (
	sourceContext = 3   // lines before and after the line of a step
	maxSourceLine = 160 // characters
)

// sources has the *artifact.Source of each place that was read. The line table itself is not kept, because each later
// search for leaks would have to mark it.
var sources sync.Map

// readLineTable returns the table of source lines in this binary, or nil if it cannot be read.
func readLineTable() *gosym.Table {
	path, _ := os.Executable() // without it, Open fails
	binary, err := elf.Open(path)
	if err != nil {
		return nil
	}
	defer func() { _ = binary.Close() }()
	lines, text := binary.Section(".gopclntab"), binary.Section(".text")
	if lines == nil || text == nil {
		return nil
	}
	data, err := lines.Data()
	if err != nil {
		return nil
	}
	table, _ := gosym.NewTable(nil, gosym.NewLineTable(data, text.Addr)) // nil after an error
	return table
}

// AddTo adds the code to the places that the story and the fates of a report name.
func AddTo(r *artifact.Report) {
	lineTable := sync.OnceValue(readLineTable)
	for i := range r.Steps {
		for _, source := range []**artifact.Source{&r.Steps[i].Source, &r.Steps[i].Sender} {
			if *source != nil {
				*source = sourceAt((*source).Place, lineTable)
			}
		}
	}
	for _, fate := range r.Fates {
		for i, step := range fate.Steps {
			if step.Place != "" {
				fate.Steps[i].Source = sourceAt(step.Place, lineTable)
			}
		}
	}
}

// At returns what is known of a place.
func At(place string) *artifact.Source { return sourceAt(place, readLineTable) }

// FileOf returns the path of the file with a place such as store.go:170, or "" if that is not known.
func FileOf(place string) string { return At(place).File }

// usersFiles has the results of [UsersFileOf].
var usersFiles sync.Map

// UsersFileOf is [FileOf] for a line of the user's own code. It also finds a file outside of the
// test's directory whose name a dependency has too, such as db.go. Accepted entries quote what
// FileOf finds, so FileOf must not find more.
func UsersFileOf(place string) string {
	if file := FileOf(place); file != "" {
		return file
	}
	file, isKnown := usersFiles.Load(place)
	if !isKnown {
		name, number, _ := strings.Cut(place, ":")
		line, _ := strconv.Atoi(number) // no file has line 0
		file = onlyUsersFile(framesAt(readLineTable(), name, line))
		usersFiles.Store(place, file)
	}
	return file.(string)
}

// onlyUsersFile returns the file of the only frame in today's code of the user, or "".
func onlyUsersFile(frames []runtime.Frame) string {
	frames = slices.DeleteFunc(frames, func(f runtime.Frame) bool {
		return strings.Contains(f.File, "@v") || strings.Contains(f.File, "/vendor/") || previous.HasFile(f.File)
	})
	if len(frames) != 1 {
		return ""
	}
	return frames[0].File
}

// sourceAt is [readSource], but reads each place only once.
func sourceAt(place string, lineTable func() *gosym.Table) *artifact.Source {
	source, isRead := sources.Load(place)
	if !isRead {
		source = readSource(lineTable(), place)
		sources.Store(place, source)
	}
	return source.(*artifact.Source)
}

// readSource returns what is known of a place such as store.go:170.
func readSource(table *gosym.Table, place string) *artifact.Source {
	source := &artifact.Source{Place: place}
	name, number, _ := strings.Cut(place, ":")
	line, _ := strconv.Atoi(number) // no file has line 0
	frames := framesAt(table, name, line)
	if len(frames) > 1 { // a place in an old release has enough of its folder to be unique
		frames = slices.DeleteFunc(frames, func(f runtime.Frame) bool { return previous.HasFile(f.File) })
	}
	if dir, err := os.Getwd(); err == nil && len(frames) > 1 { // the test's own code before its dependencies
		frames = slices.DeleteFunc(frames, func(f runtime.Frame) bool { return !strings.HasPrefix(f.File, dir+"/") })
	}
	if len(frames) != 1 {
		return source
	}
	if Quote(source, frames[0].File, line) {
		_, source.Function, _ = strings.Cut(filepath.Base(frames[0].Function), ".")
	}
	return source
}

// Quote adds a line of a file and its neighbors to a source. It reports whether the line exists.
func Quote(source *artifact.Source, file string, line int) bool {
	data, err := os.ReadFile(file)
	lines := strings.Split(string(data), "\n")
	if err != nil || line < 1 || line > len(lines) {
		return false
	}
	excerpt := func(from, to int) (out []string) {
		for _, text := range lines[max(from, 0):min(to, len(lines))] {
			out = append(out, human.Shorten(strings.ToValidUTF8(strings.TrimRight(text, "\r"), "?"), maxSourceLine))
		}
		return out
	}
	source.File = file
	source.Before, source.Code, source.After = excerpt(line-1-sourceContext, line-1), excerpt(line-1, line)[0], excerpt(line, line+sourceContext)
	return true
}

// framesAt returns the functions under test that have code in that line of a file whose path ends like that.
func framesAt(table *gosym.Table, name string, line int) (frames []runtime.Frame) {
	if table == nil {
		return nil
	}
	for file := range table.Files {
		if !strings.HasSuffix("/"+file, "/"+name) || !simgo.UnderTest(runtime.Frame{File: file}) {
			continue
		}
		if _, function, err := table.LineToPC(file, line); err == nil {
			if f := (runtime.Frame{File: file, Function: function.Name}); simgo.UnderTest(f) {
				frames = append(frames, f)
			}
		}
	}
	return frames
}
