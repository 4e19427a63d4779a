package mutate

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
)

// A run without a mutant must be the user's own run. The scheduler names a place by its function and its line, and it may
// switch goroutines at each synchronizing operation. So an edit adds no line, no closure and no such operation.

// edit replaces a range of a file, which is usually empty.
type edit struct {
	from, to int // offsets
	text     string
	// rank orders the edits at one offset, so that they nest. It is negative for the end of a wrapper.
	rank int
}

// rewritten returns the source with its switches.
func (f *File) rewritten() []byte {
	edits := slices.Clone(f.edits)
	slices.SortFunc(edits, func(a, b edit) int { return cmp.Or(a.from-b.from, a.rank-b.rank) })
	var out bytes.Buffer
	done := 0
	for _, e := range edits {
		out.Write(f.Source[done:e.from])
		out.WriteString(e.text)
		done = e.to
	}
	out.Write(f.Source[done:])
	return out.Bytes()
}

// switchPackage has the state of the switches. Each test binary links it.
const switchPackage = "github.com/hmdsefi/faultline/internal/runner/mutant"

// helperFile is the name of the file that each mutated package gets.
const helperFile = "faultline_switches.go"

// helpers returns that file. It has no generics, because a dependency may ask for an old version of the language.
func helpers(packageName string) []byte {
	text := fmt.Appendf(nil, helpersOfPackage, packageName, switchPackage)
	for _, kind := range []string{"Int", "Uint"} {
		text = fmt.Appendf(text, helpersOfIntegers, kind)
	}
	return text
}

const helpersOfPackage = `package %s

import (
	_ "os" // initializes the environment, which has the switch that is on
	_ "unsafe"
)

type (
	faultlineInt   = int64
	faultlineUint  = uint64
	faultlineError = error
)

//go:linkname faultlineAt %s.At
func faultlineAt(n int, matters bool) bool

func faultlineOn(n int) bool { return faultlineAt(n, true) }

func faultlineOne(n int) int {
	if faultlineOn(n) {
		return 1
	}
	return 0
}

func faultlineKeep(to *error, err error) bool {
	*to = err
	return true
}

func faultlineTake(from *error, _ bool) (err error) {
	err, *from = *from, nil
	return err
}
`

const helpersOfIntegers = `
func faultlineLess%[1]s(n int, a, b faultline%[1]s) bool      { return faultlineAt(n, a == b) != (a < b) }
func faultlineAtMost%[1]s(n int, a, b faultline%[1]s) bool    { return faultlineAt(n, a == b) != (a <= b) }
func faultlineGreater%[1]s(n int, a, b faultline%[1]s) bool   { return faultlineAt(n, a == b) != (a > b) }
func faultlineAtLeast%[1]s(n int, a, b faultline%[1]s) bool   { return faultlineAt(n, a == b) != (a >= b) }
`
