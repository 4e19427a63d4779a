package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"

	"github.com/hmdsefi/faultline/scripts/internal/workspace"
)

// openOldProgramFiles makes an artifact of ordinary programs and a findings file with the baseline,
// and uses them with today's command and libraries.
func openOldProgramFiles(before, today *workspace.Workspace, dir string) error {
	work, err := mixedWorkspace(before, today, dir)
	if err != nil {
		return err
	}
	oldCommand, newCommand, err := buildCommands(before, today, dir)
	if err != nil {
		return err
	}
	return errors.Join(
		reproduceOldPin(before, work, newCommand, filepath.Join(dir, "artifacts")),
		readOldFindings(before, oldCommand, newCommand, filepath.Join(dir, "findings.db")),
	)
}

// buildCommands builds the command of the baseline and today's command.
func buildCommands(before, today *workspace.Workspace, dir string) (oldCommand, newCommand string, err error) {
	oldCommand, newCommand = filepath.Join(dir, "old"), filepath.Join(dir, "new")
	for binary, w := range map[string]*workspace.Workspace{oldCommand: before, newCommand: today} {
		if _, err := output(w.Root, nil, "go", "build", "-o", binary, "./cmd-faultline/faultline"); err != nil {
			return "", "", err
		}
	}
	return oldCommand, newCommand, nil
}

// openArtifact reads an artifact in all the ways of a command.
func openArtifact(dir, faultline, artifact string) error {
	for _, args := range [][]string{{"show"}, {"explain"}, {"explain", "--full"}, {"trace", "--last", "5"}, {"render", "--stdout"}} {
		if _, err := output(dir, nil, faultline, append(args, artifact)...); err != nil {
			return err
		}
	}
	return nil
}

// reproduceOldPin lets the baseline find a planted bug of the accounts example. Today's command must
// open the artifact, and its shrunk schedule must still fail as a pin. work selects today's libraries.
func reproduceOldPin(before *workspace.Workspace, work []string, faultline, artifacts string) error {
	const check = "balances are linearizable"
	accounts := filepath.Join(before.Root, "docs", "examples", "accounts")
	findBug := func(pattern string, env ...string) (string, error) {
		env = append(env, "ACCOUNTS_BUG=NoSync", "FAULTLINE_PROGRAMS=required", "FAULTLINE_ARTIFACTS="+artifacts)
		out, _ := command(accounts, env, "go", "test", "-vet=off", "-count=1", "-run", pattern, ".").CombinedOutput() // it fails
		return string(out), mustContain("go test -run "+pattern, string(out), check)
	}
	printed, err := findBug("^TestPlanted$", "FAULTLINE_SHRINK=5s")
	if err != nil {
		return err
	}
	artifact := regexp.MustCompile(`artifact: +(\S+)`).FindStringSubmatch(printed)
	pin := regexp.MustCompile(`&& cp '?([^' ]+)'? '?([^'\s]+)`).FindStringSubmatch(printed)
	if artifact == nil || pin == nil {
		return fmt.Errorf("the baseline has left no artifact to pin:\n%s", printed)
	}
	if err := openArtifact(accounts, faultline, artifact[1]); err != nil {
		return err
	}
	if err := errors.Join(os.MkdirAll(filepath.Dir(pin[2]), 0o755), os.Rename(pin[1], pin[2])); err != nil {
		return err
	}
	_, err = findBug("^TestPlanted$/^pin=", append(work, "FAULTLINE_SHRINK=3s")...)
	return err
}

// readOldFindings sweeps a planted bug with the baseline's command, and lists the finding with
// today's command.
func readOldFindings(before *workspace.Workspace, oldCommand, newCommand, file string) error {
	sweep := command(before.Root, []string{"KV_PLANTED=1", "FAULTLINE_SHRINK=1s"}, oldCommand,
		"sweep", "--file", file, "--seeds", "30", "--run", "^TestPlanted$/^AckBeforeSync$", "./docs/examples/kv")
	printed, _ := sweep.CombinedOutput() // it has a finding
	out, err := output(before.Root, nil, newCommand, "findings", "--json", "--file", file)
	if err != nil {
		return fmt.Errorf("%w\nthe baseline's sweep printed:\n%s", err, printed)
	}
	return mustContain("faultline findings", out, brokenCheck)
}
