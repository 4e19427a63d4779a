package driver

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/internal/accepted"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/recheck"
	"github.com/hmdsefi/faultline/internal/runner/gotest"
	"github.com/hmdsefi/faultline/simgo/testbinary"
)

// digests keeps the digests of a sweep's program, because a module can be large.
type digests struct {
	files  map[string]string // see [recheck.Program.Files]
	opened map[string]bool   // the files that were opened only to make them
}

func todaysProgram() *recheck.Program {
	return recheck.NewProgram(gotest.BinaryHash(), testbinary.VariablesRead())
}

// recordProgram describes today's program, with the files in which the fix for some locations can be.
func (c *State) recordProgram(locations ...finding.Location) *recheck.Program {
	var sources []string
	for _, l := range locations {
		if l.At.File != "" {
			sources = append(sources, l.At.File)
		}
	}
	if c.digests.files == nil {
		c.digests = digests{files: map[string]string{}, opened: map[string]bool{}}
	}
	p, read := todaysProgram(), testbinary.FilesRead()
	p.Files = c.digests.files
	p.AddFiles(c.Test.Dir, sources, slices.DeleteFunc(slices.Clone(read), c.isOwnFile))
	for _, path := range testbinary.FilesRead() {
		if _, wasRead := slices.BinarySearch(read, path); !wasRead {
			c.digests.opened[path] = true
		}
	}
	return p
}

// isOwnFile reports whether faultline has opened a file for itself, so that it is no input of the program.
func (c *State) isOwnFile(path string) bool {
	artifacts, _ := filepath.Abs(c.Reporter.Artifacts) // after an error, no file is within it
	isWithin := func(dir string) bool {
		return strings.HasPrefix(path+string(filepath.Separator), dir+string(filepath.Separator))
	}
	return c.digests.opened[path] || filepath.Base(path) == accepted.FileName ||
		isWithin(artifacts) || isWithin(filepath.Join(c.Test.Dir, "testdata", "faultline"))
}
