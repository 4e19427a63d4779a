package existing

import (
	"context"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/simgo/testbinary"
)

// checkIsolation returns an error if the tests of a revision have used a file of the working tree that has changed since.
// An absolute path in go.mod, in a flag or in a variable leads there, and the change may then be what has failed them.
// earlier and today are the two directories of their package.
func (b *Binary) checkIsolation(ctx context.Context, reports []protocol.Report, earlier, today, revision string) error {
	changed, err := testbinary.ChangedFiles(ctx, today, revision)
	if err != nil {
		return err
	}
	used, err := b.sourceFiles(ctx, earlier)
	if err != nil {
		return err
	}
	for _, flag := range b.Flags { // such as -modfile
		_, value, _ := strings.Cut(flag, "=")
		used = append(used, value)
	}
	for _, report := range reports {
		if report.Inputs == "" {
			continue
		}
		opened, err := testbinary.InputFiles(b.file(report.Inputs))
		if err != nil {
			return err
		}
		used = append(used, opened...)
	}
	checkout := strings.TrimSuffix(earlier, commonSuffix(earlier, today)) // the cache may be in the working tree
	for _, name := range used {
		target, err := filepath.EvalSymlinks(name)
		if err == nil && slices.Contains(changed, target) && !isBelow(name, checkout) {
			return fmt.Errorf("the test fails there too, but an absolute path leads it to today's %s", name)
		}
	}
	return nil
}

// commonSuffix returns the last elements that two paths share.
func commonSuffix(a, b string) (suffix string) {
	for filepath.Base(a) == filepath.Base(b) && a != filepath.Dir(a) {
		suffix = string(filepath.Separator) + filepath.Base(a) + suffix
		a, b = filepath.Dir(a), filepath.Dir(b)
	}
	return suffix
}

// sourceFiles returns the files from which the test in a directory is built, apart from those of Go and of faultline.
func (b *Binary) sourceFiles(ctx context.Context, dir string) (files []string, _ error) {
	type listed struct {
		ImportPath, Dir               string
		Standard                      bool
		GoFiles, CgoFiles, EmbedFiles []string
	}
	args := []string{"list", "-e", "-deps", "-test", "-json=ImportPath,Dir,Standard,GoFiles,CgoFiles,EmbedFiles"}
	list := exec.CommandContext(ctx, "go", slices.Concat(args, b.Flags, []string{"."})...)
	list.Dir = dir
	list.Env = append(list.Environ(), "GOWORK="+b.Work)
	packages, err := decodeOutput[listed](list)
	for _, p := range packages {
		if p.Standard || strings.HasPrefix(p.ImportPath, repository) {
			continue
		}
		for _, name := range slices.Concat(p.GoFiles, p.CgoFiles, p.EmbedFiles) {
			files = append(files, filepath.Join(p.Dir, name))
		}
	}
	return files, err
}
