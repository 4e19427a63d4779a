package existing

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing/fstest"

	"github.com/hmdsefi/faultline/simgo/testbinary"
)

// The stand-in for Redis is built on miniredis, which many suites use themselves. A build has one version of each module,
// so requiring ours could change theirs. The stand-in and its libraries are therefore copied to a module of their own, in
// the cache.

const (
	redisModule   = repository + "services/redis"
	privateModule = repository + "services/private"
)

// privatePath returns the import path of the copy of a package.
func privatePath(pkg string) string { return path.Join(privateModule, pkg) }

// sourcePackage is a package with its files, as the go command lists it.
type sourcePackage struct {
	ImportPath, Dir     string
	Standard            bool
	GoFiles, EmbedFiles []string
}

// copyRedis returns the directory of that module. dir is a temporary directory, and own the version of this command.
func copyRedis(ctx context.Context, dir, own string) (string, error) {
	packages, err := listRedis(ctx, dir, own)
	if err != nil {
		return "", err
	}
	var renames []string
	for _, p := range packages {
		renames = append(renames, strconv.Quote(p.ImportPath), strconv.Quote(privatePath(p.ImportPath)))
	}
	rename := strings.NewReplacer(renames...)
	files := fstest.MapFS{"go.mod": {Data: fmt.Appendf(nil, "module %s\n\ngo %s\n", privateModule, leastGo)}}
	var key strings.Builder
	for _, p := range packages {
		for _, name := range slices.Concat(p.GoFiles, p.EmbedFiles) {
			text, err := os.ReadFile(filepath.Join(p.Dir, name))
			if err != nil {
				return "", err
			}
			key.Write(text)
			files[path.Join(p.ImportPath, name)] = &fstest.MapFile{Data: []byte(rename.Replace(string(text)))}
		}
	}
	module, err := testbinary.CachePath("sources", key.String())
	if err != nil || isFile(filepath.Join(module, "go.mod")) {
		return module, err
	}
	made := fmt.Sprint(module, ".", os.Getpid())
	defer func() { _ = os.RemoveAll(made) }()
	if err := os.CopyFS(made, files); err != nil {
		return "", err
	}
	if err := os.Rename(made, module); !errors.Is(err, os.ErrExist) { // another command may have been faster
		return module, err
	}
	return module, nil
}

// listRedis lists the stand-in and the packages that only it needs, in a workspace without the user's modules.
func listRedis(ctx context.Context, dir, own string) ([]sourcePackage, error) {
	if err := os.Mkdir(dir, 0o700); err != nil {
		return nil, err
	}
	work := &moduleFile{Go: leastGo, Use: []struct{ DiskPath string }{{dir}}}
	version, err := work.addLibrary(ctx, dir, own)
	if err != nil {
		return nil, err
	}
	workFile := filepath.Join(dir, "go.work")
	err = errors.Join(
		os.WriteFile(filepath.Join(dir, "go.mod"), fmt.Appendf(nil, "module faultline.test\n\ngo %s\n\nrequire %s %s\n", leastGo, redisModule, version), 0o600),
		os.WriteFile(workFile, work.text(), 0o600))
	if err != nil {
		return nil, err
	}
	list := exec.CommandContext(ctx, "go", "list", "-mod=readonly", "-deps", "-json=ImportPath,Dir,Standard,GoFiles,EmbedFiles", redisModule)
	list.Dir, list.Env = dir, append(os.Environ(), "GOWORK="+workFile, "GOOS=linux")
	packages, err := decodeOutput[sourcePackage](list)
	return slices.DeleteFunc(packages, func(p sourcePackage) bool {
		return p.Standard || isOfLibrary(p.ImportPath) && p.ImportPath != redisModule
	}), err
}
