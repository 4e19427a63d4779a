package testbinary

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"go/build"
	"iter"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/internal/previous"
)

// Commands are linked, not imported. The compiler's wrapper compiles each main package under its import
// path, and the linker of this package adds the archives to the test binary. No source changes.

const (
	// planVariable names the environment variable for the file in which the linker finds a plan.
	planVariable = "SIMGO_COMMANDS"
	// repository begins the import paths of faultline.
	repository = "github.com/hmdsefi/faultline/"
)

// plan tells the linker which main packages to add to a test binary.
type plan struct {
	Builds   []planBuild
	Commands []planCommand
	Releases []*previous.Release `json:",omitempty"`
}

// ownPackages returns the packages that were compiled for the working tree.
func (p *plan) ownPackages() iter.Seq[*listedPackage] {
	return func(yield func(*listedPackage) bool) {
		for _, build := range p.Builds {
			for i := range build.Packages {
				if !build.Release && !yield(&build.Packages[i]) {
					return
				}
			}
		}
	}
}

// ownPackage returns one of those packages, or nil.
func (p *plan) ownPackage(path string) *listedPackage {
	for pkg := range p.ownPackages() {
		if pkg.ImportPath == path {
			return pkg
		}
	}
	return nil
}

// planBuild is what was compiled with one go.mod: that of the working tree, or of a release.
type planBuild struct {
	Release  bool
	Packages []listedPackage // imported ones come first
}

type planCommand struct {
	Name    string // as the test spells it
	Path    string // its import path
	Problem string // why it cannot be built; only the tests that run the command report it
	Roots   string // see linkedCommand in package simgo
	Build   int    // index in plan.Builds

	Strings map[string]string `json:",omitempty"` // values of variables, as for -ldflags=-X

	from    source
	pattern string // for go list, in the directory of its source
}

// listedPackage is a package as go list prints it.
type listedPackage struct {
	ImportPath, Name, Dir, Export, BuildID string
	Standard                               bool
	Shared                                 bool // among all nodes; go list does not know that
	Imports, Match, Deps, EmbedFiles       []string
	Module                                 *listedModule
	Error                                  *struct{ Err string }
}

// listedModule is a module as go list prints it.
type listedModule struct {
	Path, Version, Dir, GoVersion string
	Main                          bool
	Replace                       *listedModule
}

// builtVersion returns the version whose code is compiled. It is empty for a directory.
func (m *listedModule) builtVersion() string { return cmp.Or(m.Replace, m).Version }

func (m *listedModule) isLocal() bool { return m.builtVersion() == "" }

// compileCommands compiles main packages that the test in dir names. It writes their plan, and
// returns the file and an ID that changes whenever one of the commands does.
func (b *builder) compileCommands(dir string, names, flags []string) (file, id string, err error) {
	s := scanDir(dir)
	for _, name := range slices.Sorted(maps.Keys(s.buildFlags)) {
		pkg, _, _ := strings.Cut(name, "@")
		isOldForm := slices.Contains(names, pkg) && len(s.upgrades) > 0
		if !slices.Contains(names, name) && !isOldForm {
			return "", "", fmt.Errorf("%s names %s, which the test does not run; spell it as in the call: %s", buildDirective, name, strings.Join(names, ", "))
		}
	}
	b.experiments = experimentsIn(s.buildFlags)
	var commands []planCommand
	for _, name := range names {
		from, pattern, err := b.locate(dir, name)
		commands = append(commands, newCommand(name, from, pattern, s.buildFlags[name], err))
	}
	var p plan
	b.addCommands(&p, commands, flags)
	b.addReleases(&p, dir, s, flags)
	text, err := json.Marshal(p)
	if err != nil {
		return "", "", err
	}
	file, sum := filepath.Join(b.temp, "commands.json"), sha256.Sum256(text)
	return file, fmt.Sprintf("%x", sum[:8]), cmp.Or(b.ctx.Err(), os.WriteFile(file, text, 0o600))
}

// newCommand returns a command with the flags of its build directive. err says why its source was not found.
func newCommand(name string, from source, pattern string, directive []string, err error) planCommand {
	c := planCommand{Name: name, from: from, pattern: pattern}
	if err == nil {
		c.from.tags, c.Strings, err = parseBuildFlags(directive)
	}
	if err != nil {
		c.Problem = err.Error()
	}
	return c
}

// addCommands compiles commands, and adds them to a plan. The commands of one source share a build.
func (b *builder) addCommands(p *plan, commands []planCommand, flags []string) {
	var sources []source
	members := map[source][]*planCommand{}
	for i := range commands {
		if c := &commands[i]; c.Problem == "" {
			if members[c.from] == nil {
				sources = append(sources, c.from)
			}
			members[c.from] = append(members[c.from], c)
		}
	}
	for _, from := range sources {
		packages, err := b.compile(from, members[from], flags)
		for _, c := range members[from] {
			c.Build = len(p.Builds)
			if err != nil {
				c.Problem = cmp.Or(c.Problem, c.lacksTool(c.pattern, err.Error()), err.Error())
			}
		}
		p.Builds = append(p.Builds, planBuild{Release: from.release, Packages: packages})
	}
	p.Commands = append(p.Commands, commands...)
}

const experimentFlag = "-experiment"

// experimentsIn returns the environment that turns on the experiments of the build directives. They change
// the standard library, so they apply to the whole test binary.
func experimentsIn(buildFlags map[string][]string) (env []string) {
	var names []string
	for _, command := range slices.Sorted(maps.Keys(buildFlags)) {
		for _, flag := range buildFlags[command] {
			if name, ok := strings.CutPrefix(flag, experimentFlag+"="); ok {
				names = append(names, name)
			}
		}
	}
	if names == nil {
		return nil
	}
	return []string{"GOEXPERIMENT=" + strings.Trim(os.Getenv("GOEXPERIMENT")+","+strings.Join(names, ","), ",")}
}

// parseBuildFlags reads the flags of a build directive.
func parseBuildFlags(flags []string) (tags string, values map[string]string, err error) {
	values = map[string]string{}
	for _, flag := range flags {
		name, text, _ := strings.Cut(flag, "=")
		switch variable, value, assigns := strings.Cut(text, "="); {
		case name == "-tags" && text != "":
			tags += "," + text
		case name == experimentFlag && text != "":
		case name == "-X" && assigns && strings.Contains(variable, "."):
			values[variable] = value
		default:
			return "", nil, fmt.Errorf("its %s comment has %s; write -tags=a,b, -X=main.name=value or %s=jsonv2", buildDirective, flag, experimentFlag)
		}
	}
	return tags, values, nil
}

// compile compiles commands of one source, and returns them with all packages that they import.
func (b *builder) compile(from source, commands []*planCommand, testFlags []string) ([]listedPackage, error) {
	flags := from.flags(testFlags)
	if from.tags != "" {
		flags = append(flags, tagsFlag(b.flag(flags, "tags")+from.tags))
	}
	var patterns []string
	for _, c := range commands {
		if strings.Contains(c.pattern, "...") || slices.Contains([]string{"all", "cmd", "std", "tool", "work"}, c.pattern) {
			c.Problem = notOnePackage
		} else {
			patterns = append(patterns, c.pattern)
		}
	}
	if patterns == nil {
		return nil, nil
	}
	var covered []string
	if mode := b.coverMode(testFlags); mode != "" && !from.release {
		var err error
		if covered, err = b.coveredInCommands(from, flags, patterns, b.flag(testFlags, "coverpkg")); err != nil {
			return nil, err
		}
		if covered != nil {
			flags = append(flags, "-covermode="+mode, "-coverpkg="+strings.Join(covered, ","))
		}
	}
	packages, err := b.list(from, slices.Concat(flags, []string{"-export", "-deps", "--"}, patterns))
	if err != nil {
		return nil, err
	}
	for _, c := range commands {
		if c.Problem == "" && c.find(packages) {
			c.check(packages)
		}
	}
	b.warnIfUncounted(packages, covered)
	for i := range packages {
		p := &packages[i]
		p.Shared, p.Deps, p.Match = p.Standard || isSimulator(p.ImportPath), nil, nil
	}
	return packages, nil
}

// isSimulator is a copy of the function in package simgo.
func isSimulator(path string) bool {
	rest, ours := strings.CutPrefix(path, repository)
	return ours && !strings.HasPrefix(rest, "docs/") && !strings.HasPrefix(rest, "simgo/internal/testprogram")
}

// coverMode returns the mode of coverage that flags of go test ask for, or "".
func (b *builder) coverMode(flags []string) string {
	switch {
	case b.flag(flags, "covermode") != "":
		return b.flag(flags, "covermode")
	case b.flag(flags, "cover") != "true" && b.flag(flags, "coverpkg") == "":
		return ""
	case b.flag(flags, "race") == "true":
		return "atomic"
	}
	return "set"
}

const notOnePackage = "it does not name one package; write a directory, such as ../cmd/api, or an import path"

// find looks for the main package of a command among those that go list has found. If it reports
// false, the command has a problem.
func (c *planCommand) find(found []listedPackage) bool {
	i := slices.IndexFunc(found, func(p listedPackage) bool {
		return p.ImportPath == c.pattern || slices.ContainsFunc(p.Match, func(m string) bool { return filepath.Clean(m) == filepath.Clean(c.pattern) })
	})
	switch {
	case i < 0:
		c.Problem = notOnePackage
	case found[i].Error != nil && found[i].Name != "main":
		c.Problem = cmp.Or(c.lacksTool(found[i].ImportPath, found[i].Error.Err), found[i].Error.Err)
	case found[i].Name != "main":
		c.Problem = fmt.Sprintf("%s is package %s; name a main package", found[i].ImportPath, found[i].Name)
	default:
		c.Path = found[i].ImportPath
	}
	return c.Problem == ""
}

// check notes what the compiled packages say about a command.
func (c *planCommand) check(packages []listedPackage) {
	i := slices.IndexFunc(packages, func(p listedPackage) bool { return p.ImportPath == c.Path })
	var problems, roots []string
	for _, p := range packages {
		if i >= 0 && p.ImportPath != c.Path && !slices.Contains(packages[i].Deps, p.ImportPath) {
			continue
		}
		// All packages of a module that cannot be downloaded have the same error.
		if p.Error != nil && !slices.Contains(problems, strings.TrimSpace(p.Error.Err)) {
			problems = append(problems, strings.TrimSpace(p.Error.Err))
		}
		if first, _, _ := strings.Cut(p.ImportPath, "/"); !p.Standard && !strings.Contains(first, ".") && !slices.Contains(roots, first) {
			roots = append(roots, first)
		}
	}
	c.Roots = strings.Join(roots, " ")
	if problems != nil || i < 0 || packages[i].Export == "" {
		c.Problem = "the go command cannot build it:\n" + strings.Join(problems, "\n")
	}
	if i >= 0 && packages[i].Module != nil && !packages[i].Module.Main {
		c.Problem = cmp.Or(c.lacksTool(c.Path, c.Problem), c.Problem)
	}
}

// lacksDependency matches what the go command says of a package that go mod tidy has seen no need for.
var lacksDependency = regexp.MustCompile(`missing go\.sum entry|no required module provides package|` +
	`cannot find module providing package|is replaced but not required|updates to go\.mod needed`)

// lacksTool returns the problem of a command of another module, if the go command says that the test's module lacks
// a dependency. Otherwise it returns "". The go command advises go get, which the next go mod tidy would undo.
func (c *planCommand) lacksTool(path, said string) string {
	if c.from.release || !lacksDependency.MatchString(said) || build.IsLocalImport(path) || filepath.IsAbs(path) {
		return ""
	}
	return fmt.Sprintf("the test's module lacks packages that it needs, because no test imports it; add a tool line to go.mod:\n"+
		"\tgo mod edit -tool=%s && go mod tidy", path)
}

// exportArchives makes go list -export compile packages. Since Go 1.28 it otherwise only checks their types.
// GOEXPERIMENT=nogolistexportnewformat has the same effect, but it would also change runtime.Version.
const exportArchives = "TESTGO_EXPORT_ARCHIVE=1"

// list runs go list.
func (b *builder) list(from source, args []string) (packages []listedPackage, err error) {
	const fields = "-json=ImportPath,Name,Dir,Standard,Match,Module,Error"
	list := []string{"list", "-e", fields}
	if slices.Contains(args, "-export") {
		list[2] += ",Export,BuildID,Imports,Deps,EmbedFiles"
	}
	env := append(from.env(b.goFlags), exportArchives, buildLog+"="+filepath.Join(b.temp, stepsFile))
	out, err := b.output(from.dir, env, b.command, append(list, args...)...)
	if err != nil {
		return nil, err
	}
	return decodeAll[listedPackage](out)
}

// decodeAll decodes the JSON values that the go command has printed.
func decodeAll[T any](text []byte) (values []T, err error) {
	for d := json.NewDecoder(bytes.NewReader(text)); d.More(); {
		var v T
		if err := d.Decode(&v); err != nil {
			return nil, fmt.Errorf("cannot read the output of the go command: %w", err)
		}
		values = append(values, v)
	}
	return values, nil
}

// output runs a program and returns what it prints, also if it fails.
func (b *builder) output(dir string, env []string, program string, args ...string) ([]byte, error) {
	cmd := exec.CommandContext(b.ctx, program, args...)
	cmd.Dir = dir
	cmd.Env = slices.Concat(withoutHookVariables(cmd.Environ()), b.env, b.experiments, env)
	var out, problems bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &problems
	defer b.follow(cmd)()
	if err := Run(cmd); err != nil {
		return out.Bytes(), fmt.Errorf("%s %s: %w\n%s", filepath.Base(program), args[0], err, bytes.TrimSpace(problems.Bytes()))
	}
	return out.Bytes(), nil
}
