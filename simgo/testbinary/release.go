package testbinary

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"go/build"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/simgo/internal/words"
)

// source is a place where the go command compiles commands.
type source struct {
	dir     string
	release bool   // a git revision or a version of another module, with its own go.mod
	work    string // GOWORK of a release
	tags    string // build tags beside those of the test, each after a comma

	overlay, modFile string // replace the test's overlay and the release's go.mod; may be empty
}

// env returns the environment of the go command. A release is compiled by the test's toolchain.
func (s source) env(goFlags []string) []string {
	if !s.release {
		return nil
	}
	return []string{"GOWORK=" + s.work, "GOTOOLCHAIN=local", "GOFLAGS=" + words.Join(s.keep(goFlags))}
}

// flags returns the flags of the go command, given those of the test.
func (s source) flags(test []string) []string {
	flags := append(s.keep(test), "-buildvcs=false")
	if _, err := os.Stat(filepath.Join(s.dir, "vendor")); s.release && err == nil && strings.Contains(s.dir, "@") {
		flags = append(flags, "-mod=readonly") // the zip of a module has only a part of that directory
	}
	if s.overlay != "" {
		flags = append(flags, "-overlay="+s.overlay)
	}
	if s.modFile != "" { // it is a copy, so the go command may complete it
		flags = append(flags, "-modfile="+s.modFile, "-mod=mod")
	}
	return flags
}

// keep returns those flags of a test that apply to commands.
func (s source) keep(flags []string) []string {
	return slices.DeleteFunc(slices.Clone(flags), func(f string) bool {
		f = "-" + strings.TrimLeft(f, "-")
		return strings.HasPrefix(f, "-cover") || strings.HasPrefix(f, "-ldflags") || s.release && strings.HasPrefix(f, "-mod")
	})
}

// locate returns where a command of the test in dir is compiled, and its pattern there.
func (b *builder) locate(dir, name string) (from source, pattern string, err error) {
	pkg, version, isRelease := strings.Cut(name, "@")
	switch {
	case pkg == "" || pkg[0] == '-' || filepath.IsAbs(pkg) || strings.HasSuffix(pkg, ".go"):
		return source{}, "", errors.New("write a directory relative to the test, such as ../cmd/api, or an import path")
	case !isRelease:
		return source{dir: dir}, pkg, nil
	case version == "":
		return source{}, "", errors.New("a git revision or a module version must follow the @")
	case build.IsLocalImport(pkg):
		return b.locateRevision(dir, filepath.Join(dir, pkg), version)
	}
	out, err := b.output(dir, nil, b.command, "list", "-m", "-json=Path,Dir")
	if err != nil {
		return source{}, "", err
	}
	modules, err := decodeAll[struct{ Path, Dir string }](out)
	if err != nil {
		return source{}, "", err
	}
	for module := pkg; module != "."; module = path.Dir(module) {
		for _, m := range modules {
			if m.Path == module {
				return b.locateRevision(m.Dir, filepath.Join(m.Dir, pkg[len(module):]), version)
			}
		}
	}
	return b.locateModule(pkg, version)
}

// locateRevision finds a package directory at a revision of the repository that dir is in. The
// directory need not exist in the working tree.
func (b *builder) locateRevision(dir, pkgDir, revision string) (source, string, error) {
	out, err := b.output(dir, nil, "git", "rev-parse", "--show-cdup")
	if err != nil {
		return source{}, "", fmt.Errorf("a revision needs git and a repository: %w", err)
	}
	top := filepath.Join(dir, strings.TrimSpace(string(out)))
	rel, err := filepath.Rel(top, pkgDir)
	if err != nil || !filepath.IsLocal(rel) {
		return source{}, "", fmt.Errorf("%s is outside of the git repository %s", pkgDir, top)
	}
	tree, err := b.checkOut(top, revision)
	if err != nil {
		return source{}, "", err
	}
	return sourceIn(tree, rel, revision)
}

// sourceIn returns the source and the pattern of a directory among the files of a revision.
func sourceIn(tree, rel, revision string) (source, string, error) {
	pkgDir := filepath.Join(tree, rel)
	if _, err := os.Stat(pkgDir); err != nil {
		return source{}, "", fmt.Errorf("the revision %s has no directory %s", revision, rel)
	}
	goMod := findUp(tree, pkgDir, "go.mod")
	if goMod == "" {
		return source{}, "", fmt.Errorf("the revision %s has no go.mod for %s", revision, rel)
	}
	module := filepath.Dir(goMod)
	return source{dir: module, release: true, work: cmp.Or(findUp(tree, module, "go.work"), "off")}, "." + pkgDir[len(module):], nil
}

// CheckOut puts a revision of the git repository that has dir into the cache. It returns the directory that stands for
// dir there, which need not exist. It changes nothing in the repository.
func CheckOut(ctx context.Context, dir, revision string) (string, error) {
	b, err := newBuilder(ctx, dir, nil, nil)
	if err != nil {
		return "", err
	}
	defer b.close()
	out, err := b.output(dir, nil, "git", "rev-parse", "--show-toplevel", "--show-prefix")
	if err != nil {
		return "", fmt.Errorf("a revision needs git and a repository: %w", err)
	}
	top, below, _ := strings.Cut(strings.TrimSuffix(string(out), "\n"), "\n")
	tree, err := b.checkOut(top, revision)
	return filepath.Join(tree, below), err
}

// ChangedFiles returns the files of the working tree that has dir which differ from a revision, or which git does not
// know yet. Their paths are absolute, without symbolic links.
func ChangedFiles(ctx context.Context, dir, revision string) (paths []string, _ error) {
	b, err := newBuilder(ctx, dir, nil, nil)
	if err != nil {
		return nil, err
	}
	defer b.close()
	top, err := b.git(dir, "rev-parse", "--show-toplevel")
	if err != nil {
		return nil, err
	}
	changed, diffErr := b.git(top, "diff", "--name-only", "--no-renames", "-z", "--end-of-options", revision, "--")
	added, err := b.git(top, "ls-files", "--others", "--exclude-standard", "-z")
	for _, name := range entriesOf(changed + added) {
		paths = append(paths, filepath.Join(top, name))
	}
	return paths, cmp.Or(diffErr, err)
}

// IsTracked reports whether the git repository that has dir tracks a file, or any file below a directory. It does not
// track the files of its submodules.
func IsTracked(ctx context.Context, dir, file string) bool {
	cmd := exec.CommandContext(ctx, "git", "-C", dir, "--literal-pathspecs", "ls-files", "--error-unmatch", "--", file)
	cmd.Env = withoutHookVariables(os.Environ())
	return Run(cmd) == nil
}

// withoutHookVariables removes from an environment what git tells its hooks. Those variables hold only in the hook's own
// directory: with GIT_DIR alone, git takes any current directory for the root of the working tree.
func withoutHookVariables(env []string) []string {
	holdsEverywhere := filepath.IsAbs(os.Getenv("GIT_DIR")) && filepath.IsAbs(os.Getenv("GIT_WORK_TREE"))
	return slices.DeleteFunc(env, func(entry string) bool {
		name, _, _ := strings.Cut(entry, "=")
		return name == "GIT_INDEX_FILE" || !holdsEverywhere && (name == "GIT_DIR" || name == "GIT_WORK_TREE")
	})
}

// findUp returns the nearest file of a name in dir and its parents up to top, or "".
func findUp(top, dir, name string) string {
	for ; strings.HasPrefix(dir, top); dir = filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, name)); err == nil {
			return filepath.Join(dir, name)
		}
	}
	return ""
}

// checkOut puts a revision of the repository at top into the cache, and returns the directory. It
// changes nothing in the repository.
func (b *builder) checkOut(top, revision string) (string, error) {
	commit, err := b.commitOf(top, revision)
	if err != nil {
		return "", err
	}
	return b.extract(top, commit, "revision-"+commit, "")
}

// extract writes the files of a commit to a directory within an entry of the cache, unless that entry exists.
func (b *builder) extract(top, commit, entry, dir string) (string, error) {
	entry = filepath.Join(b.cache, entry)
	tree := filepath.Join(entry, dir)
	if touch(entry) {
		return tree, nil
	}
	made := filepath.Join(b.temp, commit)
	index := []string{"GIT_INDEX_FILE=" + made + ".index"}
	if _, err := b.output(top, index, "git", "read-tree", commit); err != nil {
		return "", err
	}
	if _, err := b.output(top, index, "git", "checkout-index", "--all", "--prefix="+filepath.Join(made, dir)+"/"); err != nil {
		return "", err
	}
	if err := os.Rename(made, entry); err != nil && !touch(entry) { // unless another test was faster
		return "", err
	}
	return tree, nil
}

// locateModule finds a package in a version of another module, as go run does it. The module cache
// is asked first, so that a test needs the network only once.
func (b *builder) locateModule(pkg, version string) (source, string, error) {
	var problems []string
	for _, proxy := range [][]string{{"GOPROXY=off"}, nil} {
		problems = nil
		for module := pkg; strings.Contains(module, "/"); module = path.Dir(module) {
			out, err := b.output("/", append(proxy, "GOWORK=off", "GOFLAGS="+words.Join(nil)), b.command, "mod", "download", "-json", module+"@"+version)
			found, _ := decodeAll[struct{ Dir, Error string }](out) // without an answer, err says why
			if len(found) == 0 {
				return source{}, "", fmt.Errorf("cannot download %s@%s: %w", module, version, err)
			}
			if m, rel := found[0], pkg[len(module):]; m.Error != "" {
				problems = append(problems, m.Error)
			} else if _, err := os.Stat(m.Dir + rel); err == nil {
				return source{dir: m.Dir, release: true, work: "off"}, "." + rel, nil
			}
		}
	}
	return source{}, "", fmt.Errorf("no module has the package %s at %s\n%s", pkg, version, strings.Join(problems, "\n"))
}
