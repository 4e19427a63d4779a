package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/hmdsefi/faultline/scripts/internal/workspace"
)

// brokenCheck is the check that the planted bug of the example breaks.
const brokenCheck = "acknowledged writes survive"

// openOldFiles makes an artifact, results and coverage with the library of then, and
// uses them with the command and the library of today.
func openOldFiles(before, today *workspace.Workspace, dir string) error {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	oldTest, newTest, faultline := filepath.Join(dir, "old.test"), filepath.Join(dir, "new.test"), filepath.Join(dir, "faultline")
	for _, build := range []struct {
		w    *workspace.Workspace
		args []string
	}{
		{before, []string{"test", "-c", "-o", oldTest, "./docs/examples/kv"}},
		{today, []string{"test", "-c", "-o", newTest, "./docs/examples/kv"}},
		{today, []string{"build", "-o", faultline, "./cmd-faultline/faultline"}},
	} {
		if _, err := output(build.w.Root, nil, "go", build.args...); err != nil {
			return err
		}
	}
	results, coverage := filepath.Join(dir, "results.jsonl"), filepath.Join(dir, "coverage.jsonl")
	printed, err := planted(before, oldTest, "KV_PLANTED=1", "FAULTLINE_SHRINK=2s", "FAULTLINE_ARTIFACTS="+filepath.Join(dir, "artifacts"), "FAULTLINE_RESULTS="+results, "FAULTLINE_COVERAGE="+coverage)
	if err != nil {
		return err
	}
	found := regexp.MustCompile(`artifact: +(\S+)`).FindStringSubmatch(printed)
	if found == nil {
		return fmt.Errorf("the run of then has left no artifact:\n%s", printed)
	}
	artifact := found[1]
	return errors.Join(
		readOldArtifact(today, faultline, artifact),
		replayOldArtifact(today, newTest, artifact, printed),
		appendToOldFiles(today, newTest, results, coverage),
	)
}

// planted runs the example's planted bug, which must fail.
func planted(w *workspace.Workspace, binary string, env ...string) (string, error) {
	cmd := command(filepath.Join(w.Root, "docs", "examples", "kv"), env, binary, "-test.v", "-test.run=^TestPlanted$/^AckBeforeSync$")
	out, err := cmd.CombinedOutput()
	if err == nil {
		return "", fmt.Errorf("%s: the planted bug was not found:\n%s", strings.Join(env, " "), out)
	}
	return string(out), mustContain(strings.Join(env, " "), string(out), brokenCheck)
}

// readOldArtifact opens the artifact with each command that reads one.
func readOldArtifact(today *workspace.Workspace, faultline, dir string) error {
	schedule := filepath.Join(dir, "schedule.json")
	kv := filepath.Join(today.Root, "docs", "examples", "kv")
	for _, args := range [][]string{
		{"show", dir}, {"show", "--min", "--json", dir}, {"explain", dir}, {"explain", "--min", dir},
		{"trace", "--last", "5", dir}, {"diff", dir, dir}, {"render", "--stdout", dir}, {"open", "--print", dir}, {"replay", "--print", dir},
		{"list", filepath.Dir(dir)}, {"schedule", "check", schedule}, {"schedule", "list", schedule},
		{"pin", "--dry-run", "--dir", kv, dir}, {"repro", "--dir", kv, "-o", "-", dir},
	} {
		if _, err := output(today.Root, nil, faultline, args...); err != nil {
			return err
		}
	}
	return nil
}

// replayOldArtifact replays the schedules: the one of the run, and the shrunk one,
// must fail at the same time and event as they did.
func replayOldArtifact(today *workspace.Workspace, binary, dir, printed string) error {
	moment := regexp.MustCompile(`failed at (\S+), event \d+`).FindString(printed)
	for _, env := range []string{"FAULTLINE_REPLAY=" + dir, "FAULTLINE_SCHEDULE=" + filepath.Join(dir, "schedule.json")} {
		out, err := planted(today, binary, env, "FAULTLINE_SHRINK=off", "FAULTLINE_ARTIFACTS=off")
		if err != nil {
			return err
		}
		if err := mustContain(env, out, moment); err != nil {
			return err
		}
	}
	_, err := planted(today, binary, "FAULTLINE_SCHEDULE="+filepath.Join(dir, "schedule.min.json"), "FAULTLINE_SHRINK=off", "FAULTLINE_ARTIFACTS=off")
	return err
}

// appendToOldFiles adds to the results and coverage of then, and merges the coverage.
func appendToOldFiles(today *workspace.Workspace, binary, results, coverage string) error {
	before, err := os.ReadFile(results)
	if err != nil {
		return err
	}
	if _, err := planted(today, binary, "KV_PLANTED=1", "FAULTLINE_SHRINK=off", "FAULTLINE_ARTIFACTS=off", "FAULTLINE_RESULTS="+results, "FAULTLINE_COVERAGE="+coverage); err != nil {
		return err
	}
	after, err := os.ReadFile(results)
	if err != nil {
		return err
	}
	if !strings.HasPrefix(string(after), string(before)) || len(after) <= len(before) {
		return fmt.Errorf("%s: the results of then are gone, or nothing was added", results)
	}
	merge := "FAULTLINE_COVERAGE_MERGE=" + coverage
	dir := filepath.Join(today.Root, "docs", "examples", "kv")
	out, err := output(dir, []string{"KV_PLANTED=1", merge}, binary, "-test.v", "-test.run=^TestPlanted$/^AckBeforeSync$")
	if err != nil {
		return err
	}
	// Each seed has left a line in both files. A seed that runs again with fewer faults leaves only a result.
	lines := strings.Count(string(after), "\n") - strings.Count(string(after), `"fewer_faults":true`)
	return mustContain(merge, out, fmt.Sprintf("%d runs in 1 file", lines))
}
