package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing/fstest"

	"github.com/hmdsefi/faultline/scripts/internal/workspace"
)

// compareModules returns an error for each module that is gone although a user's go.mod can name it.
func compareModules(before, today *workspace.Workspace) error {
	var errs []error
	for _, m := range before.Modules {
		_, err := os.Stat(filepath.Join(today.Root, m.Name, "go.mod"))
		if err != nil && !slices.Contains(notLibraries, m.Name) {
			errs = append(errs, fmt.Errorf("module %s is gone; keep its go.mod, and its replace in go.work", m.Path))
		}
	}
	return errors.Join(errs...)
}

// userTest imports the library, so the application's own go.mod requires it too.
const userTest = `package shop

import (
	"testing"

	_ "github.com/hmdsefi/faultline/faultline"
)

func TestNothing(t *testing.T) {}
`

// upgrade sets up a module with the baseline's faultline init, and upgrades it in both ways.
func (b baseline) upgrade(before, today *workspace.Workspace, dir string) error {
	oldCommand, newCommand, err := buildCommands(before, today, dir)
	if err != nil {
		return err
	}
	copied, pulled := filepath.Join(dir, "copied"), filepath.Join(dir, "pulled")
	err = os.CopyFS(copied, fstest.MapFS{
		"go.mod":       {Data: []byte("module example.com/shop\n\ngo 1.26.0\n")},
		"shop_test.go": {Data: []byte(userTest)},
	})
	if err != nil {
		return err
	}
	if err := runAll(copied, [][]string{{oldCommand, "init", "--from", before.Root}}); err != nil {
		return err
	}
	if err := os.CopyFS(pulled, os.DirFS(copied)); err != nil {
		return err
	}
	return errors.Join(upgradeCopy(today, newCommand, copied), b.pullClone(today, newCommand, pulled))
}

// library is where the replacements of the module lead.
const library = "./third_party/faultline"

// upgradeCopy removes the copy of the library, and runs faultline init again.
func upgradeCopy(today *workspace.Workspace, faultline, module string) error {
	if err := os.RemoveAll(filepath.Join(module, library)); err != nil {
		return err
	}
	return runAll(module, [][]string{
		{faultline, "init", "--from", today.Root},
		{"go", "list", "-test", "-deps", "."},
		{"go", "list", "-C", "simtest", "-test", "-deps", "."},
	})
}

// pullClone puts today's tree where the replacements lead, as git pull does in a clone.
func (b baseline) pullClone(today *workspace.Workspace, faultline, module string) error {
	clone := filepath.Join(module, library)
	if err := errors.Join(os.RemoveAll(clone), os.Symlink(today.Root, clone)); err != nil {
		return err
	}
	commands := [][]string{{faultline, "test", "--seeds=1", "."}}
	for _, dir := range []string{".", "simtest"} {
		for _, name := range b.lacks {
			replace := "-replace=" + workspace.Prefix + name + "=" + filepath.Join(clone, name)
			commands = append(commands,
				[]string{"go", "mod", "edit", "-C", dir, replace},
				[]string{"go", "mod", "tidy", "-C", dir})
		}
		commands = append(commands, []string{"go", "list", "-C", dir, "-test", "-deps", "."})
	}
	return runAll(module, commands)
}

// runAll runs commands in a module outside the workspace, until one fails.
func runAll(module string, commands [][]string) error {
	for _, line := range commands {
		if _, err := output(module, []string{"GOWORK=off"}, line[0], line[1:]...); err != nil {
			return err
		}
	}
	return nil
}
