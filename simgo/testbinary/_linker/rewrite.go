package main

import (
	"bytes"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// The compiler turns the functions of sync/atomic into instructions, and go:linkname reaches the
// clocks of the runtime directly. The simulated runtime can intercept neither. So source files
// outside of the standard library are compiled from copies that name its functions instead.

// rewriteVersion becomes part of the compiler's version, which keeps the results apart in the build
// cache. Change it whenever the rewriting changes.
var rewriteVersion = "faultline-rewrite-6" + dwarf

// dwarf is empty unless the binary is for a debugger. Debug information costs time.
var dwarf = os.Getenv("SIMGO_DWARF")

var (
	atomicFunction = regexp.MustCompile(`^(Load|Store|Swap|CompareAndSwap|Add|And|Or)(Int32|Int64|Uint32|Uint64|Uintptr|Pointer)$`)
	linkname       = regexp.MustCompile(`(?m)^//go:linkname\s+\S+\s+(\S+)`)

	simulatedFunctions = map[string]string{
		"runtime.nanotime":  "runtime.simNanotime",
		"runtime.nanotime1": "runtime.simNanotime",
		"runtime.cputicks":  "runtime.simCputicks",
		"runtime.walltime":  "runtime.simWalltime",
		"time.now":          "runtime.simTimeNow",

		"runtime.rand":        "runtime.simRand",
		"runtime.randn":       "runtime.simRandn",
		"runtime.cheaprand":   "runtime.simCheaprand",
		"runtime.cheaprand64": "runtime.simCheaprand64",
		"runtime.cheaprandn":  "runtime.simCheaprandn",
	}
)

// rewriteFlags returns the compiler's arguments without debug information, and with the import path
// as the name of a main package, so that the linker can add it to a test.
func rewriteFlags(args []string) []string {
	isTestMain := slices.ContainsFunc(args, func(arg string) bool { return strings.HasPrefix(filepath.Base(arg), "_testmain.") })
	if i := slices.Index(args, "-p"); i >= 0 && args[i+1] == "main" && !isTestMain {
		args[i+1], _, _ = strings.Cut(os.Getenv("TOOLEXEC_IMPORTPATH"), " ")
	}
	if dwarf == "" {
		return slices.Insert(args, 1, "-dwarf=false")
	}
	return args
}

// rewriteSources replaces the source files among the compiler's arguments that need it. If the go
// command asks for the compiler's version, it answers and exits.
func rewriteSources(args []string) {
	if args[len(args)-1] == "-V=full" {
		version, err := exec.Command(args[0], args[1:]...).Output()
		exitOn(err)
		name, rest, _ := strings.Cut(strings.TrimSpace(string(version)), " buildID=")
		if rest != "" { // a development version, of which only the ID counts
			rest = " buildID=" + rest + rewriteVersion
		}
		fmt.Println(name + " " + rewriteVersion + rest)
		os.Exit(0)
	}
	output := slices.Index(args, "-o")
	if output < 0 || slices.Contains(args, "-std") {
		return
	}
	pkg := os.Getenv("TOOLEXEC_IMPORTPATH")
	for i := len(args) - 1; strings.HasSuffix(args[i], ".go"); i-- {
		source, err := os.ReadFile(args[i])
		exitOn(err)
		rewritten := redirectLinknames(redirectAtomics(memoizePasswords(pkg, observePool(pkg, source))))
		if bytes.Equal(source, rewritten) {
			continue
		}
		original, err := filepath.Abs(args[i])
		exitOn(err)
		args[i] = filepath.Join(filepath.Dir(args[output+1]), fmt.Sprintf("_sim%d_%s", i, filepath.Base(original)))
		rewritten = bytes.TrimPrefix(rewritten, []byte("\ufeff"))
		exitOn(os.WriteFile(args[i], append([]byte("//line "+original+":1:1\n"), rewritten...), 0o600))
	}
}

func exitOn(err error) {
	if err != nil {
		fmt.Fprintln(os.Stderr, "faultline:", err)
		os.Exit(2)
	}
}

// redirectAtomics turns atomic.AddInt32 into atomic.SimAddInt32, and so on.
func redirectAtomics(source []byte) []byte {
	if !bytes.Contains(source, []byte(`"sync/atomic"`)) {
		return source
	}
	file, err := parser.ParseFile(token.NewFileSet(), "", source, 0)
	if err != nil {
		return source // the compiler reports it
	}
	names := map[string]bool{}
	for _, spec := range file.Imports {
		if spec.Path.Value == `"sync/atomic"` && spec.Name != nil {
			names[spec.Name.Name] = true
		} else if spec.Path.Value == `"sync/atomic"` {
			names["atomic"] = true
		}
	}
	var offsets []int
	for _, id := range atomicFunctionsIn(file, names) {
		offsets = append(offsets, int(id.Pos()-file.FileStart))
	}
	slices.Sort(offsets)
	source = slices.Clone(source)
	for _, at := range slices.Backward(offsets) {
		source = slices.Insert(source, at, []byte("Sim")...)
	}
	return source
}

// atomicFunctionsIn returns the places where a file names a function of sync/atomic. imports has the names
// under which the file imports that package.
func atomicFunctionsIn(file *ast.File, imports map[string]bool) (found []*ast.Ident) {
	isOther := map[*ast.Ident]bool{} // the name of a field or a method
	ast.Inspect(file, func(n ast.Node) bool {
		// A name that a declaration of this file shadows has an object.
		switch n := n.(type) {
		case *ast.SelectorExpr:
			isOther[n.Sel] = true
			if x, ok := n.X.(*ast.Ident); ok && x.Obj == nil && imports[x.Name] && atomicFunction.MatchString(n.Sel.Name) {
				found = append(found, n.Sel)
			}
		case *ast.FuncDecl:
			isOther[n.Name] = true
		case *ast.KeyValueExpr:
			if key, ok := n.Key.(*ast.Ident); ok {
				isOther[key] = true
			}
		case *ast.Ident:
			if imports["."] && n.Obj == nil && !isOther[n] && atomicFunction.MatchString(n.Name) {
				found = append(found, n)
			}
		}
		return true
	})
	return found
}

// redirectLinknames changes the targets of go:linkname directives that read a clock or draw a random number.
func redirectLinknames(source []byte) []byte {
	if !bytes.Contains(source, []byte("//go:linkname")) {
		return source
	}
	return linkname.ReplaceAllFunc(source, func(line []byte) []byte {
		target := linkname.FindSubmatch(line)[1]
		if simulated, ok := simulatedFunctions[string(target)]; ok {
			return slices.Concat(line[:len(line)-len(target)], []byte(simulated))
		}
		return line
	})
}
