package main

import (
	"crypto/sha256"
	"fmt"
	"go/ast"
	"go/parser"
	"go/scanner"
	"go/token"
	"slices"
	"strings"
)

// The password hashes of golang.org/x/crypto are compiled from copies that memoize their results. See
// sim_memo_password.go in the simulated runtime. An overlay cannot do that, because it must not replace files in
// the module cache. No edit moves a line, or changes where goroutines synchronize.
// The second argument of simRecallHash is the typical time of the hash, in nanoseconds.

// passwordHash says how to memoize the hash of one package.
type passwordHash struct {
	functions []string // that the edits rely on
	digests   []string // of their known versions; any other version is not memoized
	edits     []string // pairs of old and new text
}

var passwordHashes = map[string]passwordHash{
	"golang.org/x/crypto/bcrypt": {
		functions: []string{"bcrypt", "expensiveBlowfishSetup"},
		digests:   []string{"41866147de43ee18"},
		edits: []string{
			"cipherData := make(",
			`input := simInputOf("bcrypt", password, salt, cost); ` +
				"if known := simRecallHash(input, 70000<<uint(cost)); known != nil { return known, nil }; cipherData := make(",
			"return hsh, nil",
			"return simRememberHash(input, hsh), nil",
		},
	},
	"golang.org/x/crypto/scrypt": {
		functions: []string{"Key", "smix"},
		digests:   []string{"f72ee7b5178f3f55", "d40cf18c57a7e3de"},
		edits: []string{
			"xy := make(",
			`input := simInputOf("scrypt", password, salt, N, r, p, keyLen); ` +
				"if known := simRecallHash(input, 350*int64(N)*int64(r*p)); known != nil { return known, nil }; xy := make(",
			"pbkdf2.Key(password, b, 1, keyLen, sha256.New)",
			"simRememberHash(input, pbkdf2.Key(password, b, 1, keyLen, sha256.New))",
		},
	},
	// Later versions call the standard library. One iteration is free, because scrypt asks for it only if its own
	// hash is not known.
	"golang.org/x/crypto/pbkdf2": {
		functions: []string{"Key"},
		digests:   []string{"b5b6f548b6a0fe40"},
		edits: []string{
			"prf := hmac.New(",
			"input := simInputOf(simHashName(h), password, salt, iter, keyLen); " +
				"if known := simRecallHash(input, 250*int64(iter-1)); known != nil { return known }; prf := hmac.New(",
			"return dk[:keyLen]",
			"return simRememberHash(input, dk[:keyLen])",
		},
	},
	// h0 is a digest of all arguments. For a known hash the same goroutines run, but they have no blocks to fill.
	"golang.org/x/crypto/argon2": {
		functions: []string{"deriveKey", "initHash", "initBlocks", "processBlocks", "extractKey"},
		digests:   []string{"b7c66a3dad53685e"},
		edits: []string{
			"B := initBlocks(&h0, memory, uint32(threads))",
			`input := simInputOf("argon2", h0[:], nil); known := simRecallHash(input, 1000*int64(time)*int64(memory)); ` +
				"var B []block; if known == nil { B = initBlocks(&h0, memory, uint32(threads)) }",
			"for index < segments {",
			"for B != nil && index < segments {",
			"return extractKey(B, memory, uint32(threads), keyLen)",
			"if known != nil { return known }; " +
				"return simRememberHash(input, extractKey(B, memory, uint32(threads), keyLen))",
		},
	},
}

// memoDeclarations end each edited file. Old versions of the module do not have the type any.
const memoDeclarations = `
//go:linkname simRecallHash runtime.simRecallHash
func simRecallHash(input interface{}, cost int64) []byte

//go:linkname simRememberHash runtime.simRememberHash
func simRememberHash(input interface{}, hash []byte) []byte

//go:linkname simHashName runtime.simHashName
func simHashName(constructor interface{}) string

//go:linkname simInputOf runtime.simInputOf
func simInputOf(name string, password, salt []byte, numbers ...int) interface{}
`

// memoizePasswords edits a source file of a package, if it has a known version of a password hash.
func memoizePasswords(pkg string, source []byte) []byte {
	hash, ok := passwordHashes[pkg]
	if !ok {
		return source
	}
	file, err := parser.ParseFile(token.NewFileSet(), "", source, parser.SkipObjectResolution)
	if err != nil || !slices.Contains(hash.digests, digestOf(file, source, hash.functions)) {
		return source
	}
	clause := file.Name.End() - file.FileStart
	rest := string(source[clause:])
	for edit := range slices.Chunk(hash.edits, 2) {
		if strings.Count(rest, edit[0]) != 1 {
			return source
		}
		rest = strings.Replace(rest, edit[0], edit[1], 1)
	}
	return slices.Concat(source[:clause], []byte(`; import _ "unsafe"`+rest+memoDeclarations))
}

// digestOf returns a digest of some functions of a file, without their comments.
func digestOf(file *ast.File, source []byte, functions []string) string {
	digest := sha256.New()
	for _, declaration := range file.Decls {
		f, ok := declaration.(*ast.FuncDecl)
		if !ok || !slices.Contains(functions, f.Name.Name) {
			continue
		}
		text := source[f.Pos()-file.FileStart : f.End()-file.FileStart]
		var s scanner.Scanner
		s.Init(token.NewFileSet().AddFile("", -1, len(text)), text, nil, 0)
		for _, kind, literal := s.Scan(); kind != token.EOF; _, kind, literal = s.Scan() {
			fmt.Fprintln(digest, kind, literal)
		}
	}
	return fmt.Sprintf("%.8x", digest.Sum(nil))
}
