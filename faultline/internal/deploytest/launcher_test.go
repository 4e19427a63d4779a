//go:build linux

package deploytest

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/artifact"
)

// launched is a test binary in a directory whose path has a space.
type launched struct {
	*testing.T
	binary, home string
}

func needsEngine(t *testing.T) {
	t.Helper()
	if !strings.Contains(os.Getenv("INSTALLED"), "docker") {
		t.Skip("needs a Docker Engine; INSTALLED=docker runs it")
	}
}

func newLaunched(t *testing.T, pkg string) launched {
	t.Helper()
	needsEngine(t)
	home, err := os.MkdirTemp("", "launch test ") // another user could not enter t.TempDir
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(home) })
	l := launched{t, filepath.Join(home, "launched.test"), home}
	if err := os.Chmod(home, 0o777); err != nil {
		t.Fatal(err)
	}
	if out, err := exec.Command("go", "test", "-c", "-o", l.binary, pkg).CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return l
}

// command returns the command that runs the binary with a launcher. Its artifacts are below the name.
func (l launched) command(launcher, name string, env ...string) *exec.Cmd {
	cmd := exec.Command(l.binary)
	cmd.Dir = "testdata/launched"
	cmd.Env = slices.Concat(cmd.Environ(), []string{"FAULTLINE_LAUNCHER=" + launcher, "FAULTLINE_CACHE=" + filepath.Join(l.home, "cache"),
		"FAULTLINE_ARTIFACTS=" + filepath.Join(l.home, name), "HOME=" + os.Getenv("HOME")}, env)
	return cmd
}

// hashes returns the trace hashes of the artifacts below a name, and of their shrunk runs.
func (l launched) hashes(name string) (hashes []string) {
	l.Helper()
	reports, _ := filepath.Glob(filepath.Join(l.home, name, "*", "*", "*", "report*.json")) // the pattern is valid
	for _, path := range reports {
		data, err := os.ReadFile(path)
		if err != nil {
			l.Fatal(err)
		}
		r, err := artifact.ParseReport(data, path)
		if err != nil {
			l.Fatal(err)
		}
		hashes = append(hashes, r.TraceHash)
	}
	return hashes
}

func TestLauncher(t *testing.T) {
	l := newLaunched(t, "./testdata/launched")
	t.Run("runs are as they are natively", func(t *testing.T) { launched{t, l.binary, l.home}.compare() })
	t.Run("files belong to the user", func(t *testing.T) { launched{t, l.binary, l.home}.asAnotherUser() })
	for _, signal := range []syscall.Signal{syscall.SIGINT, syscall.SIGKILL} {
		t.Run("no container is left after "+signal.String(), func(t *testing.T) { launched{t, l.binary, l.home}.stop(signal) })
	}
}

func (l launched) compare() {
	var want string
	for _, launcher := range []string{"off", "docker", "env"} {
		passes, err := l.command(launcher, launcher+"-pass", "FAULTLINE_TRACE=full").CombinedOutput()
		if n := len(l.hashes(launcher + "-pass")); err != nil || n != 3 {
			l.Fatalf("%s: three seeds leave %d artifacts: %v\n%s", launcher, n, err, passes)
		}
		fails := l.command(launcher, launcher+"-fail", "PLANTED=1", "FAULTLINE_SHRINK=5m")
		out, _ := fails.CombinedOutput()
		failure := regexp.MustCompile(`(?s)faultline: check "available".*replay: [^\n]*`).Find(out)
		if fails.ProcessState.ExitCode() != 1 || failure == nil {
			l.Fatalf("%s: the planted bug ends with %v:\n%s", launcher, fails.ProcessState, out)
		}
		got := string(failure) + "\n" + strings.Join(append(l.hashes(launcher+"-pass"), l.hashes(launcher+"-fail")...), "\n")
		if want == "" {
			want = got
		} else if got != want {
			l.Errorf("%s gives\n%s\nand the native run gives\n%s", launcher, got, want)
		}
	}
}

// stranger is a user whom no /etc/passwd knows.
const stranger = 54321

// becomeStranger runs a command as another member of the engine's group. The binary for Linux must be in the cache.
func (l launched) becomeStranger(cmd *exec.Cmd) {
	socket, err := os.Stat("/var/run/docker.sock")
	if os.Getuid() != 0 || err != nil {
		l.Skip("only root can become another user")
	}
	cache := filepath.Join(l.home, "cache", "faultline")
	binaries, _ := filepath.Glob(filepath.Join(cache, "*-linux-*-*.test")) // the pattern is valid
	if len(binaries) != 1 {
		l.Fatalf("the cache has %q, want one binary for Linux", binaries)
	}
	if err := errors.Join(os.RemoveAll(filepath.Join(cache, "faultline")), os.Chmod(cache, 0o777)); err != nil { // root's empty cluster of PostgreSQL
		l.Fatal(err)
	}
	cmd.Env = append(cmd.Env, "HOME="+l.home, "SIMGO_BINARY="+binaries[0])
	cmd.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: stranger, Gid: socket.Sys().(*syscall.Stat_t).Gid}}
}

func (l launched) asAnotherUser() {
	cmd := l.command("docker", "other", "FAULTLINE_TRACE=full")
	l.becomeStranger(cmd)
	if out, err := cmd.CombinedOutput(); err != nil {
		l.Fatalf("%v\n%s", err, out)
	}
	if info, err := os.Stat(filepath.Join(l.home, "other")); err != nil || info.Sys().(*syscall.Stat_t).Uid != stranger {
		l.Errorf("the artifacts are missing or belong to another user: %v", err)
	}
}

// stop sends a signal to a long test: SIGINT to its process group as Ctrl-C does, others to the test alone.
func (l launched) stop(signal syscall.Signal) {
	containers := func(more ...string) string {
		out, err := exec.Command("docker", append([]string{"ps", "--quiet", "--no-trunc", "--filter=label=faultline"}, more...)...).Output()
		if err != nil {
			l.Fatal(err)
		}
		return strings.TrimSpace(string(out))
	}
	waitFor := func(what string, done func() bool) {
		for deadline := time.Now().Add(2 * time.Minute); !done(); time.Sleep(200 * time.Millisecond) {
			if time.Now().After(deadline) {
				l.Fatalf("the container does not %s", what)
			}
		}
	}
	before := containers("--all")
	cmd := l.command("docker", "stopped", "FAULTLINE_FOR=5m")
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	if err := cmd.Start(); err != nil {
		l.Fatal(err)
	}
	waitFor("start", func() bool { return !strings.Contains(before, containers()) })
	pid := cmd.Process.Pid
	if signal == syscall.SIGINT {
		pid = -pid
	}
	if err := syscall.Kill(pid, signal); err != nil {
		l.Fatal(err)
	}
	_ = cmd.Wait() // it reports the signal
	waitFor("go away", func() bool { return containers("--all") == before })
}
