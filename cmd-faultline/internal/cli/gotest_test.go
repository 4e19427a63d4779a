package cli

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/human"
)

// The seed alone does not lead to the run of a schedule, wherever its package is.
func TestScheduleIsReplayedWithin(t *testing.T) {
	const dir = "testdata/artifacts/lost"
	a, err := artifact.Read(dir)
	if err != nil {
		t.Fatal(err)
	}
	here := t.TempDir()
	a.Report.Variant, a.Report.Package, a.Report.Replay = "0a0b0c0d", "-", artifact.Replay{Dir: here}
	run, _, err := (&session{}).testCommand(a, dir, "", here)
	if err != nil {
		t.Fatal(err)
	}
	if set := run.Env[len(run.Env)-1]; !strings.HasPrefix(set, "FAULTLINE_SCHEDULE=") {
		t.Errorf("it runs with %s", set)
	}
}

func TestNondeterminismIsReplayedTwice(t *testing.T) {
	const dir = "testdata/artifacts/lost"
	a, err := artifact.Read(dir)
	if err != nil {
		t.Fatal(err)
	}
	here := t.TempDir()
	a.Report.Failure.Kind, a.Report.Package, a.Report.Replay = "determinism", "-", artifact.Replay{Dir: here}
	if _, text, err := (&session{}).testCommand(a, dir, "", here); err != nil || !strings.Contains(text, "FAULTLINE_CHECK_DETERMINISM=1") {
		t.Errorf("the command is %s (%v)", text, err)
	}
}

// What is printed does in a shell what is run without one, whatever is in the
// paths.
func TestPrintedCommandsWorkInAShell(t *testing.T) {
	shell, err := exec.LookPath("sh")
	if err != nil {
		t.Skip("there is no shell")
	}
	bin := t.TempDir()
	const report = "#!/bin/sh\nprintf '%s\\n' \"$PWD\" \"$FAULTLINE_SCHEDULE\" \"$FAULTLINE_SEED\" \"$GOWORK\" \"$@\"\n"
	if err := os.WriteFile(filepath.Join(bin, "go"), []byte(report), 0o755); err != nil {
		t.Fatal(err)
	}
	schedule, err := os.ReadFile(filepath.Join("testdata", "artifacts", "lost", "schedule.json"))
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"plain", "example.org+kv", "TestKV~5", "~", "a b", "it's $HOME `x` \"y\"", "a=~b;c"} {
		dir := filepath.Join(t.TempDir(), name)
		if err := os.Mkdir(dir, 0o755); err != nil {
			t.Fatal(err)
		}
		file := filepath.Join(dir, "x.json")
		if err := os.WriteFile(file, schedule, 0o644); err != nil {
			t.Fatal(err)
		}
		command := "GOWORK=" + human.ShellQuote(file) + " go test " + human.ShellQuote("-modfile="+file) + " -count=1"
		a := &artifact.Artifact{Report: &artifact.Report{Package: "-", Test: "TestKV/it's", Seed: 7, Replay: artifact.Replay{Dir: dir, Command: command}}}
		for _, given := range []string{file, ""} {
			s := &session{}
			run, text, err := s.testCommand(a, t.TempDir(), given, dir)
			if err != nil {
				t.Fatal(err)
			}
			outer := exec.Command(shell, "-c", text)
			outer.Env = []string{"PATH=" + bin, "HOME=/nowhere"}
			out, err := outer.CombinedOutput()
			got := strings.Split(strings.TrimSpace(string(out)), "\n")
			want := []string{run.Dir, given, "0x0000000000000007", file}
			if given != "" {
				want[2] = ""
			}
			want = append(want, run.Args[1:]...)
			if err != nil || strings.Join(got, "\n") != strings.Join(want, "\n") {
				t.Errorf("%s\ngives %q (%v), want %q", text, got, err, want)
			}
		}
		out, err := exec.Command(shell, "-c", "printf %s "+human.ShellQuote(name)).Output()
		if err != nil || string(out) != name {
			t.Errorf("%s is %q for the shell, %v", human.ShellQuote(name), out, err)
		}
	}
}
