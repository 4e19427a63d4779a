package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/hmdsefi/faultline/scripts/internal/workspace"
)

// openOldScenarioFiles does what [openOldSiteFiles] does. It also checks the pins of a scenario's race and of its power
// loss, and the accepted failures of that scenario and of a test of faultline.Run.
func openOldScenarioFiles(before, today *workspace.Workspace, dir string) error {
	return openScenarioFiles(before, today, dir, scenarioFiles{powerLoss: "needs power-loss"})
}

// openOldUpgradeFiles does what [openOldScenarioFiles] does, for accepted entries that have a trigger.
// It also checks the pin and the entry of an upgrade.
func openOldUpgradeFiles(before, today *workspace.Workspace, dir string) error {
	return openScenarioFiles(before, today, dir, scenarioFiles{powerLoss: "trigger: power loss", hasUpgrades: true})
}

// openOldShutdownFiles does what [openOldUpgradeFiles] does. It also checks the pin and the entry of a shutdown, and the
// JSON files of its report.
func openOldShutdownFiles(before, today *workspace.Workspace, dir string) error {
	return openScenarioFiles(before, today, dir, scenarioFiles{powerLoss: "trigger: power loss", hasUpgrades: true, hasShutdowns: true})
}

// scenarioFiles says what a baseline writes for a scenario.
type scenarioFiles struct {
	powerLoss    string // a part of the accepted entry for a power loss
	hasUpgrades  bool
	hasShutdowns bool // such a baseline also writes findings.json and recheck.json
}

func openScenarioFiles(before, today *workspace.Workspace, dir string, files scenarioFiles) error {
	oldCommand, newCommand, err := buildCommands(before, today, dir)
	if err != nil {
		return err
	}
	fixtures, module := filepath.Join(today.Root, "scripts/compat/testdata"), filepath.Join(dir, "tally")
	err = errors.Join(
		os.CopyFS(module, os.DirFS(filepath.Join(fixtures, "tally"))),
		os.CopyFS(filepath.Join(module, "journal"), os.DirFS(filepath.Join(fixtures, "service"))),
	)
	if err != nil {
		return err
	}
	if files.hasShutdowns {
		if err := os.CopyFS(module, os.DirFS(filepath.Join(fixtures, "tally-shutdown"))); err != nil {
			return err
		}
	}
	p := pinner{oldCommand: oldCommand, newCommand: newCommand, artifacts: filepath.Join(dir, "pinned")}
	return errors.Join(p.checkScenario(before, today, module, files), openOldSiteFiles(before, today, dir))
}

// checkScenario pins and accepts the failures of a module. The entries must cover the pins and today's search, and the
// pins must fail without the entries.
func (p pinner) checkScenario(before, today *workspace.Workspace, module string, files scenarioFiles) error {
	if err := useLibrary(module, before); err != nil {
		return err
	}
	searches := []string{"TestTally$/^pairs", "TestTally$/^call"}
	if files.hasUpgrades {
		if err := releaseAndBreak(today, module); err != nil {
			return err
		}
		searches = append(searches, "TestTallyUpgrade")
	}
	wanted := []string{"TestRecordIsWhole | run", "are serial", files.powerLoss}
	if files.hasShutdowns {
		searches, wanted = append(searches, shutdownTest), append(wanted, shutdownTest)
	}
	for i, search := range searches {
		test := []string{"go", "test", "-vet=off", "-run=" + search}
		if _, err := p.pin(module, fmt.Sprint("old-", i), test); err != nil {
			return err
		}
	}
	env := []string{"GOWORK=off", "FAULTLINE_ARTIFACTS=off", "FAULTLINE_SEEDS=20"}
	if _, err := output(module, env, p.oldCommand, "test", "--accept", "./..."); err != nil {
		return err
	}
	file := filepath.Join(module, "faultline.accepted")
	entries, _ := os.ReadFile(file) // the next line reports an empty file
	err := mustContain(file, string(entries), wanted...)
	if err := errors.Join(err, useLibrary(module, today)); err != nil {
		return err
	}
	_, err = output(module, env, "go", "test", "-vet=off", "./...")
	pinned := []string{"go", "test", "-vet=off", "-run=TestTally/pin"}
	err = errors.Join(err, os.Remove(file), pinsFail(module, pinned, len(searches)))
	if files.hasShutdowns {
		err = errors.Join(err, p.checkReport(module))
	}
	return err
}

// shutdownTest is the scenario of testdata/tally-shutdown.
const shutdownTest = "TestTallyShutdown"

// checkReport opens the JSON files that the baseline has written for [shutdownTest]. Today's library must read
// findings.json, and today's command must find the bug again from recheck.json.
func (p pinner) checkReport(module string) error {
	reports, _ := filepath.Glob(filepath.Join(p.artifacts, "*", shutdownTest+"*", "findings.json")) // the pattern is valid
	if len(reports) != 1 {
		return fmt.Errorf("the baseline has left %d reports of %s in %s, want 1", len(reports), shutdownTest, p.artifacts)
	}
	env := []string{"GOWORK=off", "FAULTLINE_ARTIFACTS=" + p.artifacts, "OLD_FINDINGS=" + reports[0]}
	opened, err := output(module, env, "go", "test", "-vet=off", "-v", "-run=TestOpenFindings")
	if err != nil {
		return err
	}
	rechecked, _ := command(module, env, p.newCommand, "recheck", filepath.Dir(reports[0])).CombinedOutput() // the bug is not fixed
	return errors.Join(
		mustContain(reports[0], opened, "finding at shutdown.go:"),
		mustContain("faultline recheck", string(rechecked), "still there"),
	)
}

// releaseAndBreak tags the module. Its working tree then reads another file, and gets a test of the upgrade.
func releaseAndBreak(today *workspace.Workspace, module string) error {
	for _, args := range []string{"init -q", "add .", "commit -qm Release", "tag v1.0.0"} {
		git := strings.Fields("-c user.name=test -c user.email=test@example.com " + args)
		if _, err := output(module, nil, "git", git...); err != nil {
			return err
		}
	}
	file := filepath.Join(module, "main.go")
	source, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	source = []byte(strings.ReplaceAll(string(source), `"votes")`, `"ballots")`))
	return errors.Join(
		os.WriteFile(file, source, 0o600),
		os.CopyFS(module, os.DirFS(filepath.Join(today.Root, "scripts/compat/testdata/tally-upgrade"))),
	)
}
