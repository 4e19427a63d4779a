// Command tidy is go mod tidy for modules whose siblings are not released. It tidies
// a copy of each go.mod that replaces the siblings with their folders. Then it writes
// go.mod and go.sum back without those replacements, or with -check only names the
// files that would change. Without -check it also completes go.work.sum.
package main

import (
	"bytes"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing/fstest"

	"github.com/hmdsefi/faultline/scripts/internal/workspace"
)

func main() {
	check := flag.Bool("check", false, "change nothing; fail if a module is not tidy")
	flag.Parse()
	workspace.Main("tidy", func(w *workspace.Workspace, temp string) error { return run(w, temp, *check) })
}

func run(w *workspace.Workspace, dir string, check bool) error {
	changed, err := tidyAll(w, dir, check)
	if err != nil {
		return err
	}
	if check && len(changed) > 0 {
		return fmt.Errorf("not tidy: %s\nrun: GOWORK=off go run -C scripts ./tidy", strings.Join(changed, ", "))
	}
	if !check {
		if err := completeWorkSum(w); err != nil {
			return err
		}
	}
	fmt.Printf("tidy: %d modules, %d changed\n", len(w.Modules), len(changed))
	return nil
}

// completeWorkSum adds the checksums of the workspace's whole module graph to go.work.sum. A build needs only some of them,
// but go doc and editors load that graph, and would change the file in each clone.
func completeWorkSum(w *workspace.Workspace) error {
	cmd := exec.Command("go", "list", "-m", "all")
	cmd.Dir = w.Root
	cmd.Env = append(cmd.Environ(), "GOWORK="+filepath.Join(w.Root, "go.work"))
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("go list -m all: %w\n%s", err, out)
	}
	return nil
}

// tidyAll tidies every module and returns the files that change.
func tidyAll(w *workspace.Workspace, dir string, check bool) ([]string, error) {
	var changed []string
	for _, m := range w.Modules {
		work := filepath.Join(dir, "work", m.Name)
		if err := tidyCopy(w, m, work); err != nil {
			return nil, fmt.Errorf("%s: %w", m.Name, err)
		}
		for _, name := range []string{"go.mod", "go.sum"} {
			differs, err := writeBack(filepath.Join(work, name), filepath.Join(m.Dir, name), check)
			if err != nil {
				return nil, err
			}
			if differs {
				changed = append(changed, m.Name+"/"+name)
			}
		}
	}
	return changed, nil
}

// tidyCopy writes a tidy go.mod and go.sum of the module to the folder work.
func tidyCopy(w *workspace.Workspace, m workspace.Module, work string) error {
	copies := fstest.MapFS{}
	for _, name := range []string{"go.mod", "go.sum"} {
		data, err := readIfAny(filepath.Join(m.Dir, name))
		if err != nil {
			return err
		}
		copies[name] = &fstest.MapFile{Data: data}
	}
	if err := os.CopyFS(work, copies); err != nil {
		return err
	}
	replace, restore := []string{"mod", "edit"}, []string{"mod", "edit"}
	for _, sibling := range w.Modules {
		replace = append(replace, "-replace="+sibling.Path+"@"+w.Version+"="+sibling.Dir)
		restore = append(restore, "-dropreplace="+sibling.Path+"@"+w.Version)
	}
	for _, args := range [][]string{replace, {"mod", "tidy"}, restore} {
		cmd := exec.Command("go", append(args, "-modfile="+filepath.Join(work, "go.mod"))...)
		cmd.Dir = m.Dir
		cmd.Env = append(cmd.Environ(), "GOWORK=off")
		if out, err := cmd.CombinedOutput(); err != nil {
			return fmt.Errorf("go mod %s: %w\n%s", args[1], err, out)
		}
	}
	return nil
}

// writeBack copies a tidy file over the module's own if they differ. An empty
// file is no file.
func writeBack(tidy, own string, check bool) (differs bool, err error) {
	want, err := readIfAny(tidy)
	if err != nil {
		return false, err
	}
	have, err := readIfAny(own)
	if err != nil || bytes.Equal(have, want) {
		return false, err
	}
	if check {
		return true, nil
	}
	if len(want) == 0 {
		return true, os.Remove(own)
	}
	return true, os.WriteFile(own, want, 0o666)
}

func readIfAny(name string) ([]byte, error) {
	data, err := os.ReadFile(name)
	if os.IsNotExist(err) {
		return nil, nil
	}
	return data, err
}
