package launcher

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
)

func TestWanted(t *testing.T) {
	for _, c := range []struct {
		goos, setting string
		want          bool
	}{{"linux", "", false}, {"linux", "docker", true}, {"darwin", "", true}, {"windows", "", true}, {"darwin", "off", false}} {
		if got := wanted(c.goos == "linux", c.setting); got != c.want {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}

func TestBuildSettings(t *testing.T) {
	for host, want := range map[string]string{"arm64": "GOOS=linux GOARCH=arm64 CGO_ENABLED=0", "386": "GOOS=linux GOARCH=amd64 CGO_ENABLED=0"} {
		if got := strings.Join(buildEnv(host), " "); got != want {
			t.Errorf("%s builds with %s, want %s", host, got, want)
		}
	}
	if err := CheckFlags([]string{"-tags=race", "-race"}); err == nil || !strings.Contains(err.Error(), "without -race") {
		t.Errorf("-race gives %v", err)
	}
}

func TestUnrecordedFlagsAreRefused(t *testing.T) {
	for line, refused := range map[string]bool{"go test -overlay mutant.json .": true, "go test --modfile=old.mod": true, "go test -run mod . -args -mod=1": false} {
		if err := checkCommandLine(line); (err != nil) != refused {
			t.Errorf("%s gives %v", line, err)
		}
	}
}

func TestWindowsPaths(t *testing.T) {
	p := process{windows: true}
	if got, want := p.guestPath(`C:\Users\me\my shop`), "/mnt/c/Users/me/my shop"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestContainerSeesWhatTheTestNames(t *testing.T) {
	root := t.TempDir()
	at := func(name string) string {
		dir := filepath.Join(root, name)
		if err := os.MkdirAll(dir, 0o755); err != nil {
			t.Fatal(err)
		}
		return dir
	}
	if err := os.WriteFile(filepath.Join(at("my, shop"), "go.mod"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(filepath.Join(at("cache"), "shop.test"), "-test.gocoverdir="+at("cover"), "-test.run="+at("pattern"))
	cmd.Dir = at("my, shop/api")
	cmd.Env = []string{"TOKEN=secret", "PATH=/host", "FAULTLINE_SEED_LIST=@" + filepath.Join(at("lists"), "seeds"), "FAULTLINE_ARTIFACTS=" + filepath.Join(at("out"), "new")}
	p := describe(cmd, runtime.GOOS == "windows", at("tmp/launch"), nil)
	var mounted []string
	for _, m := range p.mounts {
		mounted = append(mounted, filepath.Base(m.host))
	}
	if want := []string{"my, shop", "cache", "cover", "lists", "out", "tmp"}; !slices.Equal(mounted, want) {
		t.Errorf("the mounts are %q, want %q", mounted, want)
	}
	run := (&Launcher{command: []string{"docker"}, image: emptyImage}).inContainer(p)
	line := strings.Join(run.Args, " ")
	if strings.Contains(line, "secret") || strings.Contains(line, "PATH") || !strings.Contains(line, "--env=TOKEN ") || !slices.Contains(run.Env, "TOKEN=secret") {
		t.Errorf("the command is %s", line)
	}
}

func TestMissingEngineSaysWhatToDo(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("the stopped engine is a shell script")
	}
	dir := t.TempDir()
	t.Setenv("PATH", dir)
	if err := os.WriteFile(filepath.Join(dir, "podman"), []byte("#!/bin/sh\necho no machine >&2; exit 125\n"), 0o700); err != nil {
		t.Fatal(err)
	}
	for setting, want := range map[string]string{
		"docker":    "docker is not in PATH; install Docker or Podman",
		"container": "podman does not answer; start it, and run the test again\npodman info: exit status 125: no machine",
		"lima":      `FAULTLINE_LAUNCHER="lima" names no command`,
	} {
		t.Setenv(Variable, setting)
		var unavailable *UnavailableError
		if _, err := Find(); !errors.As(err, &unavailable) || !strings.Contains(err.Error(), want) {
			t.Errorf("%s gives %v, want %q", setting, err, want)
		}
	}
}
