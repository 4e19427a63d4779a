package main

import (
	"bytes"
	"fmt"
	"strings"
)

// poolEdits has the statements with which package pgxpool lends a connection and takes it back. Each is in one file.
var poolEdits = []struct {
	statement, hook string
	isBorrowed      bool
}{
	{"\tc.res = res", "simLend", true},
	{"\tc.res = nil", "simTakeBack", false},
}

const poolDeclaration = `
//go:linkname %[1]s runtime.simBorrow
func %[1]s(connection interface{}, isBorrowed bool)
`

// observePool makes package pgxpool report its borrowed connections, as package database/sql does. No edit moves a line.
func observePool(pkg string, source []byte) []byte {
	if !strings.HasPrefix(pkg, "github.com/jackc/pgx/") || !strings.HasSuffix(pkg, "/pgxpool") {
		return source
	}
	for _, edit := range poolEdits {
		reported := fmt.Appendf(nil, "%s; %s(c, %t)\n", edit.statement, edit.hook, edit.isBorrowed)
		if edited := bytes.ReplaceAll(source, []byte(edit.statement+"\n"), reported); len(edited) > len(source) {
			edited = bytes.Replace(edited, []byte("package pgxpool\n"), []byte("package pgxpool; import _ \"unsafe\"\n"), 1)
			source = fmt.Appendf(edited, poolDeclaration, edit.hook)
		}
	}
	return source
}
