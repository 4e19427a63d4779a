package ld

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"

	"cmd/internal/buildid"
	"cmd/internal/goobj"
	"cmd/internal/objabi"
	"cmd/link/internal/loader"
	"cmd/link/internal/sym"
)

// plan is a copy of the type in package testbinary, which describes it.
var plan struct {
	Builds []struct {
		Release  bool
		Packages []struct {
			ImportPath, Export, BuildID string
			Shared                      bool
			Imports                     []string
		}
	}
	Commands []planCommand
	Releases json.RawMessage
}

type planCommand struct {
	Name, Path, Problem, Roots string
	Build                      int
	Strings                    map[string]string
}

func scopeOf(build int) string { return fmt.Sprint("#", build+1) }

// addCommands loads main packages that nothing imports. They share with the test, and with each
// other, the packages that were compiled from the same inputs.
func (ctxt *Link) addCommands() {
	file := os.Getenv("SIMGO_COMMANDS")
	if file == "" {
		return
	}
	text, err := os.ReadFile(file)
	if err == nil {
		err = json.Unmarshal(text, &plan)
	}
	if err != nil {
		Exitf("cannot read the list of commands: %v", err)
	}
	if plan.Releases != nil {
		addstrdata1(ctxt, "github.com/hmdsefi/faultline/internal/previous.linked="+string(plan.Releases))
	}
	for i := range plan.Builds {
		ctxt.addBuild(i)
	}
	for _, c := range plan.Commands {
		if c.Problem == "" {
			pkg := loader.Imported(scopeOf(c.Build), c.Path)
			addlibpath(ctxt, "command", c.Name, ctxt.PackageFile[pkg], pkg, "", goobj.FingerprintType{})
		}
	}
}

// addBuild tells the linker where the packages of a build are. A package goes into the build's
// scope if the binary has another one with its path, or if it imports a package of the scope.
func (ctxt *Link) addBuild(build int) {
	scope, own := scopeOf(build), map[string]bool{}
	for _, p := range plan.Builds[build].Packages { // imported ones come first
		if p.Export == "" {
			continue
		}
		other, taken := ctxt.PackageFile[p.ImportPath]
		differs := slices.ContainsFunc(p.Imports, func(path string) bool { return own[path] })
		if taken && !differs && other != p.Export {
			id, _ := buildid.ReadFile(other)
			differs = id != p.BuildID
		}
		switch {
		case differs && p.Shared:
			Exitf("a command was compiled with another version of %s than the test; all nodes share that package, so require the same version in both", p.ImportPath)
		case differs:
			own[p.ImportPath] = true
			loader.AddToScope(scope, p.ImportPath)
			ctxt.PackageFile[p.ImportPath+scope] = p.Export
		case !taken:
			ctxt.PackageFile[p.ImportPath] = p.Export
		}
	}
}

// symbol returns the name under which the linker finds a symbol of the command's main package.
func (c *planCommand) symbol(name string) string {
	return objabi.PathToPrefix(c.Path) + "." + name + strings.TrimPrefix(loader.Imported(scopeOf(c.Build), c.Path), c.Path)
}

// commandTable builds the data behind simgo.linkedCommands.
type commandTable struct {
	ctxt    *Link
	symbols int
}

func (t *commandTable) newName() string {
	t.symbols++
	return fmt.Sprint("go:faultline.commands.", t.symbols)
}

func (t *commandTable) newArray() *loader.SymbolBuilder {
	s := t.ctxt.loader.MakeSymbolBuilder(t.newName())
	s.SetType(sym.SNOPTRDATA)
	s.SetAlign(8)
	return s
}

func (t *commandTable) addString(to *loader.SymbolBuilder, s string) {
	addgostring(t.ctxt, t.ctxt.loader, to, t.newName(), s)
}

func (t *commandTable) addSlice(to, array *loader.SymbolBuilder, length int) {
	to.AddAddr(t.ctxt.Arch, array.Sym())
	to.AddUint(t.ctxt.Arch, uint64(length))
	to.AddUint(t.ctxt.Arch, uint64(length))
}

// addCommand adds a simgo.linkedCommand.
func (t *commandTable) addCommand(to *loader.SymbolBuilder, c *planCommand) {
	ldr, arch := t.ctxt.loader, t.ctxt.Arch
	main := ldr.Lookup(c.symbol("main"), sym.SymVerABIInternal)
	if main == 0 && c.Problem == "" {
		c.Problem = "function main is undeclared in the main package"
	}
	t.addString(to, c.Name)
	t.addString(to, c.Problem)
	t.addString(to, c.Roots)
	packages, n := t.newArray(), 0
	if c.Problem != "" {
		to.AddUint(arch, 0)
		t.addSlice(to, packages, 0)
		return
	}
	to.AddAddr(arch, main)
	if order := t.ctxt.inittaskSym([]string{c.symbol(".inittask")}, t.newName()); order != 0 {
		for tasks := ldr.Relocs(order); n < tasks.Count(); n++ {
			task := tasks.At(n).Sym()
			t.addString(packages, strings.TrimSuffix(ldr.SymName(task), "..inittask"))
			packages.AddAddr(arch, task)
		}
	}
	t.addSlice(to, packages, n)
}

// setStrings applies -X flags to a command. The first value of a variable stays.
func (c *planCommand) setStrings(given map[string]string) {
	for _, name := range slices.Sorted(maps.Keys(given)) {
		to := name + scopeOf(c.Build)
		if variable, ok := strings.CutPrefix(name, "main."); ok {
			to = c.symbol(variable)
		}
		if _, ok := strdata[to]; !ok {
			strnames, strdata[to] = append(strnames, to), given[name]
		}
	}
}

// ownStrings returns the -X flags of the command's build directive, spelled as the linker spells those of
// its command line. It applies them to the packages that the command shares with others.
func (c *planCommand) ownStrings() map[string]string {
	own := map[string]string{}
	for _, name := range slices.Sorted(maps.Keys(c.Strings)) {
		dot := strings.LastIndexByte(name, '.')
		pkg, symbol := name[:dot], objabi.PathToPrefix(name[:dot])+name[dot:]
		own[symbol] = c.Strings[name]
		if _, set := strdata[symbol]; !set && pkg != "main" && loader.Imported(scopeOf(c.Build), pkg) == pkg {
			strnames, strdata[symbol] = append(strnames, symbol), c.Strings[name]
		}
	}
	return own
}

// linkCommands fills in simgo.linkedCommands. It returns what the real process has to initialize
// beside main: the commands' packages that all nodes share.
func (ctxt *Link) linkCommands() []string {
	header := ctxt.loader.Lookup("github.com/hmdsefi/faultline/simgo.linkedCommands", 0)
	if header == 0 || len(plan.Commands) == 0 {
		return nil
	}
	t, given := &commandTable{ctxt: ctxt}, maps.Clone(strdata)
	commands := t.newArray()
	for _, c := range plan.Commands {
		t.addCommand(commands, &c)
		if c.Problem == "" && !plan.Builds[c.Build].Release {
			c.setStrings(given)
		}
		if c.Problem == "" {
			c.setStrings(c.ownStrings())
		}
	}
	s := ctxt.loader.MakeSymbolUpdater(header)
	s.SetSize(0)
	s.SetType(sym.SNOPTRDATA)
	t.addSlice(s, commands, len(plan.Commands))

	roots := map[string]bool{}
	for _, b := range plan.Builds {
		for _, p := range b.Packages {
			if p.Shared {
				roots[objabi.PathToPrefix(p.ImportPath)+"..inittask"] = true
			}
		}
	}
	return slices.Sorted(maps.Keys(roots))
}
