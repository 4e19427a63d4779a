package existing

import (
	"cmp"
	"fmt"
	"go/version"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// The temporary workspace cannot use a vendor directory, because that directory lacks the library. So each
// vendored module is replaced by its folder there. The overlay gives that folder a go.mod file without
// requirements, and the workspace requires all of the modules. The go command then needs no network for them.

// vendoredModule is a module that vendor/modules.txt lists.
type vendoredModule struct {
	path, version string
	goVersion     string // empty if it is not known
	packages      []string
}

// readVendored returns the modules in the vendor directory of root, if the go command would build from it. mod is
// the value of -mod, and goVersion the go line of the module or the workspace.
func readVendored(root, mod, goVersion string, inWorkspace bool) ([]vendoredModule, error) {
	byDefault := mod == "" && version.Compare("go"+goVersion, "go1.14") >= 0
	list := filepath.Join(root, "vendor", "modules.txt")
	if mod != "vendor" && (!byDefault || !isFile(list)) {
		return nil, nil
	}
	text, err := os.ReadFile(list)
	if err != nil {
		return nil, fmt.Errorf("%w; run go mod vendor, or leave out -mod=vendor", err)
	}
	if isOfWorkspace := strings.HasPrefix(string(text), "## workspace"); isOfWorkspace != inWorkspace {
		return nil, nil
	}
	var modules []vendoredModule
	var current *vendoredModule
	for line := range strings.Lines(string(text)) {
		switch fields := strings.Fields(line); {
		case len(fields) >= 3 && fields[0] == "#" && fields[2] != "=>":
			modules = append(modules, vendoredModule{path: fields[1], version: fields[2]})
			current = &modules[len(modules)-1]
		case len(fields) == 0 || current == nil:
		case fields[0] == "#": // it repeats a replacement
			current = nil
		case fields[0] == "##":
			if i := slices.Index(fields, "go"); i >= 0 && i+1 < len(fields) {
				current.goVersion = strings.TrimSuffix(fields[i+1], ";")
			}
		default:
			current.packages = append(current.packages, fields[0])
		}
	}
	return modules, nil
}

// useVendored makes a workspace take modules from the vendor directory of root. It returns the lines that require them.
func (f *moduleFile) useVendored(modules []vendoredModule, root, dir string, files *overlay) (requirements string, err error) {
	hasLibrary := slices.ContainsFunc(modules, func(m vendoredModule) bool { return slices.Contains(m.packages, library) })
	for _, m := range modules {
		if !hasLibrary && isOfLibrary(m.path) { // the directory has only some of its packages
			continue
		}
		var r replacement
		r.Old.Path, r.New.Path = m.path, filepath.Join(root, "vendor", filepath.FromSlash(m.path))
		f.Replace = append(slices.DeleteFunc(f.Replace, func(other replacement) bool { return other.Old.Path == m.path }), r)
		const unknownGo = "1.16" // as the go command assumes
		if err := files.add(dir, filepath.Join(r.New.Path, "go.mod"), fmt.Sprintf("module %s\n\ngo %s\n", m.path, cmp.Or(m.goVersion, unknownGo))); err != nil {
			return "", err
		}
		requirements += fmt.Sprintf("require %s %s\n", m.path, m.version)
	}
	return requirements, nil
}

// isOfLibrary reports whether the library is built from a module.
func isOfLibrary(module string) bool {
	return strings.HasPrefix(module, repository) || module == "github.com/hmdsefi/gograph"
}
