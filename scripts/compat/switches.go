package main

import (
	"fmt"
	"path/filepath"
	"regexp"
	"slices"

	"github.com/hmdsefi/faultline/scripts/internal/workspace"
)

// openOldSwitchFiles lets the baseline's faultline test find races, which gives artifacts with a story and pins of
// context switches. Today's command must open each artifact, and each pin must still fail.
func openOldSwitchFiles(before, today *workspace.Workspace, dir string) error {
	oldCommand, newCommand, err := buildCommands(before, today, dir)
	if err != nil {
		return err
	}
	races := filepath.Join(before.Root, "cmd-faultline", "internal", "existing", "testdata", "races")
	env := []string{"GOWORK=off", "FAULTLINE_ARTIFACTS=" + filepath.Join(dir, "artifacts")}
	printed, _ := command(races, env, oldCommand, "test", "--budget=300ms", ".").CombinedOutput() // the tests fail
	artifacts := regexp.MustCompile(`artifact: +(\S+)`).FindAllStringSubmatch(string(printed), -1)
	slices.SortFunc(artifacts, slices.Compare)
	artifacts = slices.CompactFunc(artifacts, slices.Equal) // the summary names them again
	const least = 10
	if len(artifacts) < least {
		return fmt.Errorf("the baseline has left %d artifacts, not %d or more:\n%s", len(artifacts), least, printed)
	}
	for _, artifact := range artifacts {
		if err := openArtifact(races, newCommand, artifact[1]); err != nil {
			return err
		}
		if _, err := output(races, env, oldCommand, "pin", "--name", "old", artifact[1]); err != nil {
			return err
		}
	}
	env = append(env, "FAULTLINE_ARTIFACTS=off", "FAULTLINE_SHRINK=off")
	printed, _ = command(races, env, newCommand, "test", "--seeds=1", ".").CombinedOutput()
	return checkPins(string(printed), len(artifacts))
}
