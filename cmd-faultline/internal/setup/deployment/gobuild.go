package deployment

import (
	"cmp"
	"flag"
	"fmt"
	"io"
	"maps"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/hmdsefi/faultline/cmd-faultline/internal/setup/repo"
)

// binary is a program that the go command builds.
type binary struct {
	main       *repo.Package // nil if it is not from the user's module
	tags       []string      // build tags
	values     []string      // of -ldflags=-X, such as main.version=1.4
	experiment string        // GOEXPERIMENT
	withoutC   bool          // CGO_ENABLED=0
	lacks      []string      // settings of the build that the test cannot have
	place      string        // of the go command
}

// standardTags change the standard library, which all nodes of a simulation share.
var standardTags = []string{
	"netcgo", "netgo", "nethttpomithttp2", "nethttpomithttp2client", "nethttpomithttp2server", "osusergo", "purego", "timetzdata",
}

// goCommand makes a dry run of the go command.
func (sh *shell) goCommand(c call) error {
	verb := ""
	if len(c.args) > 1 {
		verb = c.args[1]
	}
	switch verb {
	case "build", "install", "run":
	case "clean", "env", "fmt", "get", "list", "mod", "test", "version", "vet", "work":
		return nil
	default:
		sh.leaveOut(c)
		return nil
	}
	sh.mu.Lock()
	sh.usesGo = true
	sh.mu.Unlock()
	build, err := parseBuild(c)
	if err != nil {
		return fmt.Errorf("go %s: %w", verb, err)
	}
	c.dir = InDir(c.dir, build.dir)
	patterns, args := build.split(verb)
	binaries := sh.binaries(c, build.binary, patterns)
	for _, name := range slices.Sorted(maps.Keys(binaries)) {
		to := InDir(c.dir, name)
		switch out, _ := sh.find(InDir(c.dir, build.output)); {
		case verb == "run":
			sh.start(c.with(slices.Concat([]string{name}, args)...), binaries[name])
			continue
		case verb == "install":
			to = path.Join(cmp.Or(c.env["GOBIN"], cmp.Or(c.env["GOPATH"], "/go")+"/bin"), name)
		case build.output == "":
		case len(binaries) > 1 || strings.HasSuffix(build.output, "/") || sh.isDir(out.path):
			to = path.Join(out.path, name)
		default:
			to = out.path
		}
		sh.add(layer{path: to, kind: goBinary, binary: binaries[name], place: c.place})
	}
	return nil
}

func (sh *shell) isDir(name string) bool {
	l, ok := sh.find(name)
	return ok && l.isDir() || isSystemDir(name)
}

// build is a command line of go build, go install or go run.
type build struct {
	binary      binary
	dir, output string
	args        []string // after the flags
}

// quotedWord is a word of -ldflags. The go command knows no escapes there.
var quotedWord = regexp.MustCompile(`'([^']*)'|"([^"]*)"|(\S+)`)

func parseBuild(c call) (b build, err error) {
	flags := flag.NewFlagSet("", flag.ContinueOnError)
	flags.SetOutput(io.Discard)
	flags.StringVar(&b.dir, "C", "", "")
	flags.StringVar(&b.output, "o", "", "")
	tags, ldflags := flags.String("tags", "", ""), flags.String("ldflags", "", "")
	for _, name := range strings.Fields("a asan buildvcs cover json linkshared modcacherw msan n race trimpath v work x") {
		flags.BoolFunc(name, "", func(string) error { return nil })
	}
	for _, name := range strings.Fields("asmflags buildmode compiler covermode coverpkg gccgoflags gcflags installsuffix mod p pgo pkgdir") {
		flags.String(name, "", "")
	}
	for _, name := range strings.Fields("exec modfile overlay toolexec") {
		flags.Func(name, "", func(value string) error {
			b.binary.lacks = append(b.binary.lacks, "-"+name+"="+value)
			return nil
		})
	}
	if err := flags.Parse(slices.Concat(strings.Fields(c.env["GOFLAGS"]), c.args[2:])); err != nil {
		return b, err
	}
	b.args, b.binary.place, b.binary.values = flags.Args(), c.place, linkerValues(*ldflags)
	for _, tag := range strings.Fields(strings.ReplaceAll(*tags, ",", " ")) {
		if slices.Contains(standardTags, tag) {
			b.binary.lacks = append(b.binary.lacks, "the tag "+tag)
		} else {
			b.binary.tags = append(b.binary.tags, tag)
		}
	}
	if value := c.env["GOFIPS140"]; value != "" {
		b.binary.lacks = append(b.binary.lacks, "GOFIPS140="+value)
	}
	b.binary.experiment, b.binary.withoutC = c.env["GOEXPERIMENT"], c.env["CGO_ENABLED"] == "0"
	return b, nil
}

// linkerValues returns the values of the -X flags. It leaves out values without a word: they come from programs that a
// dry run does not start, such as git describe, and the variable's default is closer to production.
func linkerValues(ldflags string) (values []string) {
	previous := ""
	for _, match := range quotedWord.FindAllStringSubmatch(ldflags, -1) {
		word := match[1] + match[2] + match[3]
		assignment, joined := strings.CutPrefix(strings.TrimLeft(word, "-"), "X=")
		if name, value, _ := strings.Cut(assignment, "="); (joined || previous == "X") && strings.Contains(name, ".") && strings.Trim(value, " -()") != "" {
			values = append(values, assignment)
		}
		previous = strings.TrimLeft(word, "-")
	}
	return values
}

// split separates the packages from the arguments that go run gives to the program.
func (b build) split(verb string) (patterns, args []string) {
	files := 0
	for files < len(b.args) && strings.HasSuffix(b.args[files], ".go") {
		files++
	}
	switch {
	case len(b.args) == 0:
		return []string{"."}, nil
	case verb == "run" || files > 0: // the first file stands for its package
		return b.args[:1], b.args[max(files, 1):]
	}
	return b.args, nil
}

// binaries returns the programs that patterns name, by the names that the go command gives them.
func (sh *shell) binaries(c call, like binary, patterns []string) map[string]*binary {
	result := map[string]*binary{}
	for _, pattern := range patterns {
		importPath, _, _ := strings.Cut(pattern, "@")
		name := path.Base(repo.MajorVersion.ReplaceAllString(importPath, ""))
		isFile := strings.HasSuffix(pattern, ".go")
		if isFile {
			name, pattern = strings.TrimSuffix(name, ".go"), path.Dir(InDir(c.dir, pattern))
		}
		mains := sh.mainsAt(c.dir, pattern)
		host, _, _ := strings.Cut(pattern, "/")
		if isForeign := strings.Contains(strings.Trim(host, "."), "."); mains == nil && !isForeign && !isFile && sh.r.mainNamed(name) != nil {
			mains = []*repo.Package{sh.r.mainNamed(name)} // a part of the path may come from a program such as go list
			sh.r.Note("%s: took the package %s for %s", c.place, pattern, sh.r.Describe(mains[0]))
		}
		if mains == nil {
			result[name] = &binary{}
		}
		for _, main := range mains {
			b := like
			if b.main = main; !isFile {
				name = path.Base(repo.MajorVersion.ReplaceAllString(main.ImportPath, ""))
			}
			result[name] = &b
		}
	}
	return result
}

// mainsAt returns the module's main packages that match a pattern of the go command in a directory.
func (sh *shell) mainsAt(dir, pattern string) (mains []*repo.Package) {
	pattern, recursive := strings.CutSuffix(pattern, "/...")
	isPath := strings.HasPrefix(pattern, ".") || path.IsAbs(pattern)
	if isPath {
		pattern = filepath.ToSlash(sh.hostDir(dir, InDir(dir, pattern)))
	}
	for _, p := range sh.r.Mains {
		name := p.ImportPath
		if isPath {
			name = filepath.ToSlash(p.Dir)
		}
		if rest, ok := repo.Below(pattern, name); ok && (rest == "" || recursive) {
			mains = append(mains, p)
		}
	}
	return mains
}

// hostDir returns the real directory of a package in an image. An image may get its source in pieces, so
// the nearest go.mod decides. Without one, the working directory is taken for the root of the module.
func (sh *shell) hostDir(workDir, dir string) string {
	for root := dir; ; root = path.Dir(root) {
		if l, ok := sh.find(path.Join(root, "go.mod")); ok && l.kind == realFile {
			return filepath.Join(filepath.Dir(l.host), repo.Relative(root, dir))
		}
		if root == "/" {
			return filepath.Join(sh.r.Root, repo.Relative(workDir, dir))
		}
	}
}

// directive returns the comment that makes the test build the binary in the same way, or "".
func (b *binary) directive(pkg string) (text string, unwritable []string) {
	var flags []string
	if b.tags != nil {
		flags = append(flags, "-tags="+strings.Join(b.tags, ","))
	}
	if b.experiment != "" {
		flags = append(flags, "-experiment="+b.experiment)
	}
	for _, value := range b.values {
		flags = append(flags, "-X="+value)
	}
	for _, word := range slices.Concat([]string{pkg}, flags) {
		switch {
		case strings.ContainsFunc(word, unicode.IsControl) || strings.Contains(word, " ") && strings.Contains(word, `"`):
			unwritable = append(unwritable, strconv.Quote(word))
		case strings.Contains(word, " "):
			text += ` "` + word + `"`
		default:
			text += " " + word
		}
	}
	if len(flags) == len(unwritable) {
		return "", unwritable
	}
	return "//faultline:build" + text, unwritable
}

// forTest returns a binary as the test builds it. Settings that the test lacks are listed only if they matter.
func (r *reader) forTest(b binary) binary {
	b.lacks = slices.Clone(b.lacks)
	if b.experiment != "" { // it costs a second build of every package, so the binary must need it
		if needed, _ := r.ListDeps(b.main, b.tags, `{{if and .Standard .Error}}{{.ImportPath}}{{end}}`); needed == "" {
			b.experiment = ""
		}
	}
	if b.withoutC {
		if withC, _ := r.ListDeps(b.main, b.tags, `{{if and .CgoFiles (not .Standard)}}{{.ImportPath}}{{end}}`); withC != "" {
			b.lacks = append(b.lacks, "CGO_ENABLED=0, which changes "+strings.Join(strings.Fields(withC), " and "))
		}
	}
	return b
}
