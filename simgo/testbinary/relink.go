package testbinary

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
)

// linkRecord is how the go command has linked a test with commands. An edit of a command leaves the
// plain test binary as it is, and so all that the test is linked from. Then the linker can run again
// without the go command. The record names files in the build cache, whose content never changes, and
// temporary files, which are gone.
type linkRecord struct {
	Args    []string // the path of Go's linker, and its arguments
	Env     []string
	Imports []byte // the file of -importcfg
}

// relink links a test with the commands of a plan, as the record in a file says. It reports false if that
// is not possible, and the go command has to do it.
func (b *builder) relink(file, output, plan string) bool {
	var r linkRecord
	text, err := os.ReadFile(file)
	if err != nil || json.Unmarshal(text, &r) != nil {
		return false
	}
	o, importcfg := slices.Index(r.Args, "-o"), slices.Index(r.Args, "-importcfg")
	if o < 0 || importcfg < 0 || max(o, importcfg)+1 == len(r.Args) {
		return false
	}
	if _, err := os.Stat(r.Args[len(r.Args)-1]); err != nil { // the test's main package
		return false
	}
	r.Args[o+1], r.Args[importcfg+1] = output, filepath.Join(b.temp, "importcfg")
	if os.WriteFile(r.Args[importcfg+1], r.Imports, 0o600) != nil {
		return false
	}
	_, err = b.output(b.dir, append(r.Env, planVariable+"="+plan), b.toolexec, r.Args...)
	return err == nil && touch(file)
}
