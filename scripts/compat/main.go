// Command compat proves that programs and files made for earlier commits still work. It takes
// each baseline from the history of the repository and
//
//   - compares the exported API of every library module,
//   - compiles the baseline's examples with today's libraries, and runs their pins,
//   - makes the files that the baseline introduced with its own code, and opens, replays and merges
//     them with today's command and libraries.
//
// It writes only below a temporary directory.
package main

import (
	"archive/zip"
	"bytes"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/scripts/internal/workspace"
)

// baseline is a commit whose API and files must keep working.
type baseline struct {
	commit string
	files  func(before, today *workspace.Workspace, dir string) error // checks the files that it introduced
}

var baselines = []baseline{
	{"dbf4330", openOldFiles},
	{"8f4229a2", openOldProgramFiles},
	{"cac72d79", openOldProgramFiles},
}

func main() {
	base := flag.String("base", "", "compare with this `commit` only, instead of all baselines")
	flag.Parse()
	chosen := baselines
	if i := slices.IndexFunc(baselines, func(b baseline) bool { return b.commit == *base }); i >= 0 {
		chosen = baselines[i : i+1]
	} else if *base != "" {
		chosen = []baseline{{*base, openOldFiles}}
	}
	workspace.Main("compat", func(today *workspace.Workspace, temp string) error {
		var errs []error
		for i, b := range chosen {
			errs = append(errs, b.check(today, filepath.Join(temp, fmt.Sprint(i))))
		}
		return errors.Join(errs...)
	})
}

func (b baseline) check(today *workspace.Workspace, dir string) (err error) {
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	root := filepath.Join(dir, "base")
	if err := checkout(today.Root, b.commit, root); err != nil {
		return err
	}
	before, err := workspace.Open(root)
	if err != nil {
		return err
	}
	return errors.Join(
		report(b.commit+" exported API", compareAPI(before, today)),
		report(b.commit+" programs", runOldExamples(before, today, filepath.Join(dir, "programs"))),
		report(b.commit+" files", b.files(before, today, filepath.Join(dir, "files"))),
	)
}

func report(what string, err error) error {
	if err != nil {
		fmt.Printf("%-22s FAIL\n", what)
		return fmt.Errorf("%s: %w", what, err)
	}
	fmt.Printf("%-22s ok\n", what)
	return nil
}

// checkout writes the files of a commit below dir.
func checkout(repository, commit, dir string) error {
	if err := exec.Command("git", "-C", repository, "cat-file", "-e", commit+"^{commit}").Run(); err != nil {
		return fmt.Errorf("commit %s is not in this clone: run `git fetch --unshallow` if the clone is shallow", commit)
	}
	cmd := exec.Command("git", "-C", repository, "archive", "--format=zip", "-0", commit)
	cmd.Stderr = os.Stderr
	data, err := cmd.Output()
	if err != nil {
		return err
	}
	files, err := zip.NewReader(bytes.NewReader(data), int64(len(data)))
	if err != nil {
		return err
	}
	return os.CopyFS(dir, files)
}

// command is a process without settings of faultline or of the workspace, except env.
func command(dir string, env []string, name string, args ...string) *exec.Cmd {
	cmd := exec.Command(name, args...)
	cmd.Dir = dir
	for _, v := range os.Environ() {
		if !strings.HasPrefix(v, "FAULTLINE_") && !strings.HasPrefix(v, "GOWORK=") && !strings.HasPrefix(v, "KV_") {
			cmd.Env = append(cmd.Env, v)
		}
	}
	cmd.Env = append(cmd.Env, env...)
	return cmd
}

// output runs a process that must succeed.
func output(dir string, env []string, name string, args ...string) (string, error) {
	out, err := command(dir, env, name, args...).CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("%s %s %s: %w\n%s", strings.Join(env, " "), name, strings.Join(args, " "), err, out)
	}
	return string(out), nil
}
