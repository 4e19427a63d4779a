package simgo

import (
	"maps"
	"path"
	"runtime"
	"slices"
	"strings"
	"sync"
	"unsafe"

	"github.com/hmdsefi/faultline/internal/previous"
)

// folders has the end of the folder of each file of the user that has the name of another such file, by its path.
// [New] calls it first, so that no program waits for it.
var folders = sync.OnceValue(func() map[string]string {
	_, self, _, _ := runtime.Caller(0)
	isOurs := func(file string) bool { return strings.HasPrefix(file, path.Join(self, "../..")+"/") }
	var files []string
	for file := range strings.SplitSeq(linkedFiles(), "\x00") {
		if f := (runtime.Frame{File: file}); UnderTest(f) && isUsersFrame(f) && !isOurs(file) {
			files = append(files, file)
		}
	}
	// An old release has a twin of nearly every file, which must not lengthen the names of the working tree.
	distinct := distinctFolders(files)
	maps.DeleteFunc(distinct, func(file, _ string) bool { return !previous.HasFile(file) })
	maps.Copy(distinct, distinctFolders(slices.DeleteFunc(files, previous.HasFile)))
	return distinct
})

// moduleData is the beginning of runtime.moduledata.
type moduleData struct {
	_       uintptr
	_       []byte
	_       []uint32
	filetab []byte
}

// linkedFiles returns the paths of all source files of this binary, each with a zero byte at its end.
//
//go:nocheckptr
func linkedFiles() string {
	data := (*moduleData)(unsafe.Add(unsafe.Pointer(nil), door.moduleData()))
	return unsafe.String(unsafe.SliceData(data.filetab), len(data.filetab))
}

// distinctFolders returns as much of each file's folder as it takes to tell that file from the others.
func distinctFolders(files []string) map[string]string {
	byName := map[string][]string{}
	for _, file := range files {
		byName[path.Base(file)] = append(byName[path.Base(file)], file)
	}
	distinct := map[string]string{}
	for _, file := range files {
		parts := strings.Split(file, "/")
		first := len(parts) - 1
		endsAlike := func(other string) bool {
			return other != file && strings.HasSuffix(other, "/"+path.Join(parts[first:]...))
		}
		for first > 0 && slices.ContainsFunc(byName[path.Base(file)], endsAlike) {
			first--
			distinct[file] = strings.ReplaceAll(path.Join(parts[first:len(parts)-1]...), " ", "%20") // spaces separate lines
		}
	}
	return distinct
}
