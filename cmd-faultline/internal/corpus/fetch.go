package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/cmd-faultline/internal/existing"
)

// version makes faultline test use the library of this clone.
const version = "(devel)"

// fetchAndCheck downloads a module with all that its tests need, and checks it in another process.
func (r *record) fetchAndCheck(ctx context.Context) error {
	temp, err := os.MkdirTemp("", "faultline-corpus-")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(temp) }()
	if err := r.fetch(ctx, temp); err != nil {
		return err
	}
	self, err := os.Executable()
	if err != nil {
		return err
	}
	cmd := exec.CommandContext(ctx, self, "-inside="+r.file, "-logs="+*logs,
		fmt.Sprint("-update=", *update), fmt.Sprint("-limit=", *limit), fmt.Sprint("-isolate=", *isolate))
	cmd.Stdout, cmd.Stderr = os.Stdout, os.Stderr
	if *isolate {
		cmd.SysProcAttr = namespaces()
	}
	if err := cmd.Start(); err != nil {
		return fmt.Errorf("%w; if this machine has no user namespaces, use -isolate=false as a user who is not root", err)
	}
	return cmd.Wait()
}

var majorVersion = regexp.MustCompile(`[/.]v\d+$`)

// fetch copies the module to a new directory below temp, and makes that the current directory.
func (r *record) fetch(ctx context.Context, temp string) error {
	if err := os.Chdir(temp); err != nil {
		return err
	}
	out, err := goCommand(ctx, "off", "mod", "download", "-json", r.module)
	if err != nil {
		return err
	}
	var downloaded struct{ Path, Dir string }
	if err := json.Unmarshal(out, &downloaded); err != nil {
		return err
	}
	dir := majorVersion.ReplaceAllString(downloaded.Path, "") // tests expect the name that a clone has
	if err := os.CopyFS(dir, os.DirFS(downloaded.Dir)); err != nil {
		return err
	}
	if err := os.Chdir(dir); err != nil {
		return err
	}
	if _, err := os.Stat("go.mod"); err != nil {
		if _, err := goCommand(ctx, "off", "mod", "init", downloaded.Path); err != nil {
			return err
		}
	}
	if err := filepath.WalkDir(".", restoreMode); err != nil {
		return err
	}
	return r.fetchDependencies(ctx, temp)
}

// restoreMode makes a script executable, because the archive of a module has no modes.
func restoreMode(path string, entry fs.DirEntry, err error) error {
	if err != nil || entry.IsDir() {
		return err
	}
	text, err := os.ReadFile(path)
	if bytes.HasPrefix(text, []byte("#!/")) {
		return os.Chmod(path, 0o700)
	}
	return err
}

// fetchDependencies fills the module cache for both commands, because the tests have no network.
func (r *record) fetchDependencies(ctx context.Context, temp string) error {
	list := []string{"list", "-test", "-deps"}
	if _, err := goCommand(ctx, "off", slices.Concat(list, []string{"-mod=mod"}, r.packages)...); err != nil {
		return err
	}
	request, err := r.request()
	if err != nil {
		return err
	}
	b, err := existing.Prepare(ctx, request, temp, version)
	if err != nil {
		return err
	}
	_, err = goCommand(ctx, b.Work, slices.Concat(list, b.Flags, r.packages)...)
	return err
}

// goCommand runs the go command in a workspace, and returns its standard output.
func goCommand(ctx context.Context, work string, args ...string) ([]byte, error) {
	cmd := exec.CommandContext(ctx, "go", args...)
	var problems strings.Builder
	cmd.Env, cmd.Stderr = append(os.Environ(), "GOWORK="+work), &problems
	out, err := cmd.Output()
	if err != nil {
		err = fmt.Errorf("go %s: %w\n%s", strings.Join(args, " "), err, &problems)
	}
	return out, err
}
