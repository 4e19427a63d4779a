// Command compat proves that programs and files made for earlier commits still work. It takes
// each baseline from the history of the repository and
//
//   - compares the path and the exported API of every library module,
//   - compiles the baseline's examples with today's libraries, and runs their pins,
//   - makes the files that the baseline introduced with its own code, and opens, replays and merges
//     them with today's command and libraries,
//   - sets up a module with the baseline, and upgrades it in both ways that the manual gives.
//
// It writes only below a temporary directory.
package main

import (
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

	upgrades bool     // a module that its faultline init has set up is upgraded
	lacks    []string // modules whose replacements docs/reference/upgrading.md tells its users to add
}

var baselines = []baseline{
	{commit: "dbf4330", files: openOldFiles},
	{commit: "8f4229a2", files: openOldProgramFiles},
	{commit: "cac72d79", files: openOldProgramFiles},
	{commit: "b6fc9b69", files: openOldSwitchFiles, upgrades: true, lacks: []string{"internal/runner"}},
	{commit: "90dfeadd", files: openOldAcceptedFiles, upgrades: true},
	{commit: "68c72da2", files: openOldSiteFiles, upgrades: true},
	{commit: "88877d40", files: openOldScenarioFiles, upgrades: true},
	{commit: "897134ff", files: openOldUpgradeFiles, upgrades: true},
	{commit: "5323bf16", files: openOldShutdownFiles, upgrades: true},
}

func main() {
	base := flag.String("base", "", "compare with this `commit` only, instead of all baselines")
	full := flag.String("full", "", "check only module paths, except for these `commits`")
	upgraded := flag.String("upgrade", "", "with -full, also check the upgrades from these `commits`")
	flag.Parse()
	chosen := baselines
	if i := slices.IndexFunc(baselines, func(b baseline) bool { return b.commit == *base }); i >= 0 {
		chosen = baselines[i : i+1]
	} else if *base != "" {
		chosen = []baseline{{commit: *base, files: openOldFiles}}
	}
	workspace.Main("compat", func(today *workspace.Workspace, temp string) error {
		var errs []error
		dir := filepath.Join(temp, "check") // the same for all baselines, because the path is part of the build cache's key
		for _, b := range chosen {
			inFull := *full == "" || slices.Contains(strings.Split(*full, ","), b.commit)
			b.upgrades = b.upgrades && (inFull || slices.Contains(strings.Split(*upgraded, ","), b.commit))
			errs = append(errs, b.check(today, dir, inFull))
		}
		return errors.Join(errs...)
	})
}

func (b baseline) check(today *workspace.Workspace, dir string, inFull bool) (err error) {
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	before, err := today.Checkout(b.commit, filepath.Join(dir, "base"))
	if err != nil {
		return err
	}
	err = report(b.commit+" module paths", compareModules(before, today))
	if inFull {
		err = errors.Join(err,
			report(b.commit+" exported API", compareAPI(before, today)),
			report(b.commit+" programs", runOldExamples(before, today, filepath.Join(dir, "programs"))),
			report(b.commit+" files", b.files(before, today, filepath.Join(dir, "files"))),
		)
	}
	if b.upgrades { // in the same directory, so that the commands are built once
		err = errors.Join(err, report(b.commit+" upgrade", b.upgrade(before, today, filepath.Join(dir, "files"))))
	}
	return err
}

func report(what string, err error) error {
	if err != nil {
		fmt.Printf("%-22s FAIL\n", what)
		return fmt.Errorf("%s: %w", what, err)
	}
	fmt.Printf("%-22s ok\n", what)
	return nil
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
