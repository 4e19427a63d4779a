package main

import (
	"fmt"
	"os"
	"path/filepath"
	"testing/fstest"

	"github.com/hmdsefi/faultline/scripts/internal/workspace"
)

// flawedTests have a failure that needs an order of goroutines, and a leak.
const flawedTests = `package flawed

import "testing"

func TestOrder(t *testing.T) {
	results := make(chan int, 2)
	go func() { results <- 1 }()
	results <- 2
	if <-results != 2 {
		t.Error("the goroutine was first")
	}
}

func TestLeak(t *testing.T) {
	never := make(chan int)
	go func() { <-never }()
}
`

// openOldAcceptedFiles does what [openOldSwitchFiles] does. It also lets the baseline accept failures, which must
// then pass with today's command.
func openOldAcceptedFiles(before, today *workspace.Workspace, dir string) error {
	oldCommand, newCommand, err := buildCommands(before, today, dir)
	if err != nil {
		return err
	}
	module := filepath.Join(dir, "flawed")
	err = os.CopyFS(module, fstest.MapFS{
		"go.mod":         {Data: []byte("module example.com/flawed\n\ngo 1.26.0\n")},
		"flawed_test.go": {Data: []byte(flawedTests)},
	})
	if err != nil {
		return err
	}
	env := []string{"GOWORK=off", "FAULTLINE_ARTIFACTS=off"}
	printed, _ := command(module, env, oldCommand, "test", "--budget=100ms", "--accept", ".").CombinedOutput()
	entries, _ := os.ReadFile(filepath.Join(module, "faultline.accepted")) // the next line reports an empty file
	if err := mustContain("faultline.accepted", string(entries), "TestOrder", "TestLeak"); err != nil {
		return fmt.Errorf("%w\nthe baseline printed:\n%s", err, printed)
	}
	if _, err := output(module, env, newCommand, "test", "--budget=100ms", "."); err != nil {
		return err
	}
	return openOldSwitchFiles(before, today, dir)
}
