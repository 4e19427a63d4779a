package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/scripts/internal/workspace"
)

// openOldSiteFiles does what [openOldSwitchFiles] does. It also checks the pins of a stall, a held statement and a call
// site, and accepted failures whose classes have been corrected since.
func openOldSiteFiles(before, today *workspace.Workspace, dir string) error {
	oldCommand, newCommand, err := buildCommands(before, today, dir)
	if err != nil {
		return err
	}
	const fixtures = "cmd-faultline/internal/existing/testdata"
	timing, service := filepath.Join(dir, "timing"), filepath.Join(dir, "service")
	err = errors.Join(
		os.CopyFS(timing, os.DirFS(filepath.Join(today.Root, fixtures, "timing"))),
		os.CopyFS(service, os.DirFS(filepath.Join(today.Root, "scripts/compat/testdata/service"))),
	)
	if err != nil {
		return err
	}
	p := pinner{oldCommand: oldCommand, newCommand: newCommand, artifacts: filepath.Join(dir, "pinned")}
	cache := filepath.Join(before.Root, fixtures, "databases/cache")
	return errors.Join(
		p.checkAccepted(timing),
		p.checkExisting(timing, "-run=TestFragileTimeout"),
		p.checkExisting(cache, "--with=redis=cache:6380", "-run=TestPipelineWithoutWaiting"),
		p.checkCallSite(before, today, service),
		openOldSwitchFiles(before, today, dir),
	)
}

// pinner records failures with the command of a baseline, and checks the records with today's code.
type pinner struct {
	oldCommand, newCommand string
	artifacts              string // a directory
}

// checkAccepted accepts all failures of a module, and expects it to pass today. It removes the entries again.
func (p pinner) checkAccepted(module string) error {
	env := []string{"GOWORK=off", "FAULTLINE_ARTIFACTS=off", "FAULTLINE_BUDGET=100ms"}
	if _, err := output(module, env, p.oldCommand, "test", "--accept"); err != nil {
		return err
	}
	_, err := output(module, env, p.newCommand, "test")
	return errors.Join(err, os.Remove(filepath.Join(module, "faultline.accepted")))
}

// checkExisting pins the failure of faultline test with some flags.
func (p pinner) checkExisting(dir string, flags ...string) error {
	if _, err := p.pin(dir, "old", slices.Concat([]string{p.oldCommand, "test"}, flags)); err != nil {
		return err
	}
	return pinsFail(dir, slices.Concat([]string{p.newCommand, "test"}, flags), 1)
}

// checkCallSite pins the failure of a module that uses the library.
func (p pinner) checkCallSite(before, today *workspace.Workspace, module string) error {
	goTest := []string{"go", "test", "-vet=off"}
	if err := useLibrary(module, before); err != nil {
		return err
	}
	printed, err := p.pin(module, "old", goTest, "FAULTLINE_SITES=all")
	if err != nil {
		return err
	}
	if err := errors.Join(mustContain("the baseline's failure", printed, "/call_sites"), useLibrary(module, today)); err != nil {
		return err
	}
	return pinsFail(module, goTest, 1)
}

// useLibrary writes a go.mod whose replacements lead to a workspace.
func useLibrary(module string, w *workspace.Workspace) error {
	lines := []string{"module example.com/service", "go 1.26.0"}
	for _, m := range w.Modules {
		lines = append(lines, fmt.Sprintf("replace %s => %q", m.Path, filepath.Join(w.Root, m.Name)))
	}
	if err := os.WriteFile(filepath.Join(module, "go.mod"), []byte(strings.Join(lines, "\n")), 0o600); err != nil {
		return err
	}
	return runAll(module, [][]string{{"go", "mod", "tidy"}})
}

// pin runs a failing test of the baseline, opens its artifact with today's command, and pins it. It returns the test's output.
func (p pinner) pin(dir, name string, test []string, settings ...string) (string, error) {
	env := []string{"GOWORK=off", "FAULTLINE_ARTIFACTS=" + p.artifacts}
	printed, _ := command(dir, slices.Concat(env, settings), test[0], test[1:]...).CombinedOutput() // the test fails
	artifact := regexp.MustCompile(`artifact: +(\S+)`).FindStringSubmatch(string(printed))
	if artifact == nil {
		return "", fmt.Errorf("%s has left no artifact:\n%s", strings.Join(test, " "), printed)
	}
	_, err := output(dir, env, p.oldCommand, "pin", "--name", name, artifact[1])
	return string(printed), errors.Join(err, openArtifact(dir, p.newCommand, artifact[1]))
}

// pinsFail runs a test with today's code, and expects its pins to reproduce.
func pinsFail(dir string, test []string, pins int) error {
	env := []string{"GOWORK=off", "FAULTLINE_ARTIFACTS=off", "FAULTLINE_SHRINK=off", "FAULTLINE_SEEDS=1"}
	printed, _ := command(dir, env, test[0], test[1:]...).CombinedOutput()
	if err := checkPins(string(printed), pins); err != nil {
		return fmt.Errorf("%s: %w", strings.Join(test, " "), err)
	}
	return nil
}
