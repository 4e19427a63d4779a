package ld

import (
	"os"
	"path/filepath"
	"slices"

	_ "embed"
)

//go:embed faultline_guard.txt
var guardSource []byte

// guardC adds guard.c to a binary that the C linker links. The guard finds the real functions in the
// shared C library, so the binary cannot be static.
func (ctxt *Link) guardC() {
	if !ctxt.IsExternal() {
		return
	}
	file := filepath.Join(*flagTmpdir, "faultline_guard.c")
	if err := os.WriteFile(file, guardSource, 0o600); err != nil {
		Exitf("cannot write the guard for C code: %v", err)
	}
	static := func(flag string) bool { return flag == "-static" || flag == "--static" || flag == "-static-pie" }
	ldflag = slices.DeleteFunc(ldflag, static)
	flagExtldflags = append(slices.DeleteFunc(flagExtldflags, static), "-w", "-fPIC", "-xc", file, "-xnone", "-ldl")
}
