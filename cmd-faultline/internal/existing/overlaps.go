package existing

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// In a module, the go command takes a package from the module that go.mod lists. In a workspace it searches the whole module graph.
// That graph may have an old release from before a module was split, such as one of google.golang.org/genproto, and the import is then
// ambiguous. So the workspace replaces such a release by a folder that has only its go.mod file, which keeps the graph as it is.

// hideOverlaps adds those replacements to the workspace in a file. root is the directory of the user's module.
func (f *moduleFile) hideOverlaps(ctx context.Context, root, file string) error {
	sums, err := os.ReadFile(filepath.Join(root, "go.sum"))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return err
	}
	inWorkspace := func(args ...string) *exec.Cmd {
		cmd := exec.CommandContext(ctx, "go", args...)
		cmd.Dir, cmd.Env = root, append(os.Environ(), "GOWORK="+file)
		return cmd
	}
	graph, _ := inWorkspace("mod", "graph").Output() // the build needs that graph too, and reports its errors
	paths := unusedOverlaps(string(graph), string(sums))
	if len(paths) == 0 {
		return nil
	}
	type listed struct {
		Path, GoMod string
		Main        bool
		Replace     *struct{}
	}
	modules, err := decodeOutput[listed](inWorkspace(append([]string{"list", "-m", "-mod=readonly", "-e", "-json"}, paths...)...))
	if err != nil {
		return err
	}
	for i, m := range modules {
		if m.GoMod == "" || m.Main || m.Replace != nil {
			continue
		}
		var r replacement
		r.Old.Path, r.New.Path = m.Path, filepath.Join(filepath.Dir(file), "overlaps", strconv.Itoa(i))
		text, err := os.ReadFile(m.GoMod)
		if err := cmp.Or(err, os.MkdirAll(r.New.Path, 0o700), os.WriteFile(filepath.Join(r.New.Path, "go.mod"), text, 0o600)); err != nil {
			return err
		}
		f.Replace = append(f.Replace, r)
	}
	return os.WriteFile(file, f.text(), 0o600)
}

// unusedOverlaps returns the modules that give no package to go test or to faultline, and whose paths overlap with that of a module
// which does. graph is the output of go mod graph, and sums is the user's go.sum file.
func unusedOverlaps(graph, sums string) []string {
	isUsed := map[string]bool{}
	for line := range strings.Lines(sums) {
		if fields := strings.Fields(line); len(fields) == 3 && !strings.HasSuffix(fields[1], "/go.mod") {
			isUsed[fields[0]] = true
		}
	}
	for line := range strings.Lines(graph) {
		from, to, _ := strings.Cut(line, " ")
		path, _, _ := strings.Cut(to, "@")
		isUsed[path] = isUsed[path] || strings.HasPrefix(from, repository) && strings.Contains(from, "@")
	}
	all := slices.Sorted(maps.Keys(isUsed))
	return slices.DeleteFunc(slices.Clone(all), func(path string) bool {
		overlaps := func(other string) bool { return isUsed[other] && (isNested(other, path) || isNested(path, other)) }
		return isUsed[path] || !slices.ContainsFunc(all, overlaps)
	})
}

// isNested reports whether a module may once have been a folder of another module. A further major version has not.
func isNested(inner, outer string) bool {
	folder, ok := strings.CutPrefix(inner, outer+"/")
	return ok && !majorVersion.MatchString(folder)
}

var majorVersion = regexp.MustCompile(`^v\d+$`)
