package main

import (
	"errors"
	"os"
	"path/filepath"

	"github.com/hmdsefi/faultline/scripts/internal/workspace"
)

// openOldScenarioFiles does what [openOldSiteFiles] does. It also checks the pins of a scenario's race and of its power
// loss, and the accepted failures of that scenario and of a test of faultline.Run.
func openOldScenarioFiles(before, today *workspace.Workspace, dir string) error {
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
	p := pinner{oldCommand: oldCommand, newCommand: newCommand, artifacts: filepath.Join(dir, "pinned")}
	return errors.Join(p.checkScenario(before, today, module), openOldSiteFiles(before, today, dir))
}

// checkScenario pins and accepts the failures of a module. The entries must cover the pins and today's search, and the
// pins must fail without the entries.
func (p pinner) checkScenario(before, today *workspace.Workspace, module string) error {
	if err := useLibrary(module, before); err != nil {
		return err
	}
	searches := []string{"pairs", "call"}
	for _, search := range searches {
		test := []string{"go", "test", "-vet=off", "-run=TestTally/^" + search}
		if _, err := p.pin(module, "old-"+search, test); err != nil {
			return err
		}
	}
	env := []string{"GOWORK=off", "FAULTLINE_ARTIFACTS=off", "FAULTLINE_SEEDS=20"}
	if _, err := output(module, env, p.oldCommand, "test", "--accept", "./..."); err != nil {
		return err
	}
	file := filepath.Join(module, "faultline.accepted")
	entries, _ := os.ReadFile(file) // the next line reports an empty file
	err := mustContain(file, string(entries), "TestRecordIsWhole | run", "are serial", "needs power-loss")
	if err := errors.Join(err, useLibrary(module, today)); err != nil {
		return err
	}
	_, err = output(module, env, "go", "test", "-vet=off", "./...")
	pinned := []string{"go", "test", "-vet=off", "-run=TestTally/pin"}
	return errors.Join(err, os.Remove(file), pinsFail(module, pinned, len(searches)))
}
