package postgres_test

import (
	"bufio"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/services/postgres"
)

// TestChild is the test of a user, which other tests run in a process of their own.
func TestChild(t *testing.T) {
	scenario := os.Getenv("SCENARIO")
	if scenario == "" {
		t.Skip("other tests run it")
	}
	faultline.Run(t, faultline.Options{Duration: time.Second, Seeds: 1, ShrinkBudget: -1}, func(w *faultline.World) {
		db := postgres.Add(w, "db", postgres.Options{})
		w.Final("scenario", func() error {
			rows, err := db.Query("SELECT current_setting('data_directory'), split_part(pg_read_file('postmaster.pid'), E'\\n', 1)")
			if err != nil {
				return err
			}
			fmt.Println("server", rows[0][0], rows[0][1])
			switch scenario {
			case "fail":
				return errors.New("planted")
			case "exit":
				os.Exit(3)
			case "hang":
				_, _ = syscall.Select(0, nil, nil, nil, nil)
			}
			return nil
		})
	})
}

// child returns the command that runs TestChild. It skips the test without PostgreSQL.
func child(t *testing.T, env ...string) *exec.Cmd {
	t.Helper()
	if _, err := query(t, postgres.Options{}, "SELECT 1"); err != nil {
		t.Fatal(err)
	}
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(self, "-test.run=^TestChild$", "-test.v")
	cmd.Env = append([]string{"PATH=" + os.Getenv("PATH"), "HOME=" + os.Getenv("HOME"), "XDG_CACHE_HOME=" + os.Getenv("XDG_CACHE_HOME"), "FAULTLINE_ARTIFACTS=off"}, env...)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	return cmd
}

// However a test ends, its server exits and its directory is removed.
func TestNothingIsLeftBehind(t *testing.T) {
	for name, c := range map[string]struct {
		scenario string
		signal   syscall.Signal
		group    bool // the signal goes to all processes of the terminal
	}{
		"pass": {scenario: "pass"}, "exit": {scenario: "exit"},
		"Ctrl-C": {"hang", syscall.SIGINT, true}, "timeout": {"hang", syscall.SIGQUIT, false},
		"kill": {"hang", syscall.SIGKILL, false}, "kill of the group": {"hang", syscall.SIGKILL, true},
	} {
		t.Run(name, func(t *testing.T) {
			cmd := child(t, "SCENARIO="+c.scenario)
			out, err := cmd.StdoutPipe()
			if err = errors.Join(err, cmd.Start()); err != nil {
				t.Fatal(err)
			}
			var data, pid string
			for lines := bufio.NewScanner(out); lines.Scan(); {
				if n, _ := fmt.Sscanf(lines.Text(), "server %s %s", &data, &pid); n == 2 && c.signal != 0 {
					target := cmd.Process.Pid
					if c.group {
						target = -target
					}
					_ = syscall.Kill(target, c.signal)
				}
			}
			if err := cmd.Wait(); data == "" {
				t.Fatalf("the child has started no server: %v", err)
			}
			awaitRemoval(t, filepath.Dir(data))
			awaitRemoval(t, "/proc/"+pid+"/exe") // which a zombie lacks too
		})
	}
}

func awaitRemoval(t *testing.T, path string) {
	t.Helper()
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(10 * time.Millisecond) {
		if _, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) {
			return
		} else if time.Now().After(deadline) {
			t.Fatalf("%s is still there (%v)", path, err)
		}
	}
}

// Without a C compiler the test is skipped with advice, unless programs are required.
func TestMissingInstallation(t *testing.T) {
	const advice = "the C compiler missing-cc was not found; install PostgreSQL 14 or later and a C compiler"
	for _, c := range []struct{ programs, verdict string }{{"optional", "--- SKIP: TestChild "}, {"required", "--- FAIL: TestChild "}} {
		out, _ := child(t, "SCENARIO=pass", "CC=missing-cc", "XDG_CACHE_HOME="+t.TempDir(), "FAULTLINE_PROGRAMS="+c.programs).CombinedOutput()
		if !strings.Contains(string(out), advice) || !strings.Contains(string(out), c.verdict) {
			t.Errorf("with FAULTLINE_PROGRAMS=%s the output lacks the advice or %q:\n%s", c.programs, c.verdict, out)
		}
	}
}

// An artifact records the server's version, and only a replay with another version warns.
func TestReplayComparesVersions(t *testing.T) {
	out, _ := child(t, "SCENARIO=fail", "FAULTLINE_ARTIFACTS="+t.TempDir()).CombinedOutput()
	found := regexp.MustCompile(`artifact: (\S+)`).FindSubmatch(out)
	if found == nil {
		t.Fatalf("there is no artifact:\n%s", out)
	}
	const warning = "the version of PostgreSQL has changed since the artifact was made: it was 9.9 and is "
	replay := []string{"SCENARIO=fail", "FAULTLINE_REPLAY=" + string(found[1])}
	if out, _ := child(t, replay...).CombinedOutput(); strings.Contains(string(out), "PostgreSQL has changed") {
		t.Errorf("the same version has a warning:\n%s", out)
	}
	file := filepath.Join(string(found[1]), "report.json")
	report, err := os.ReadFile(file)
	report = regexp.MustCompile(`("PostgreSQL",\s*"value":\s*)"[^"]+"`).ReplaceAll(report, []byte(`$1"9.9"`))
	if err = errors.Join(err, os.WriteFile(file, report, 0o600)); err != nil {
		t.Fatal(err)
	}
	if out, _ := child(t, replay...).CombinedOutput(); !strings.Contains(string(out), warning) {
		t.Errorf("another version has no warning:\n%s", out)
	}
}
