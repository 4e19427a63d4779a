package launcher

import (
	"bytes"
	"encoding/csv"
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
	p := describe(cmd, runtime.GOOS == "windows", at("cache/launch"), at("tmp"), at("cache"))
	var mounted []string
	for _, m := range p.mounts {
		mounted = append(mounted, filepath.Base(m.host))
	}
	if want := []string{"my, shop", "cache", "cover", "lists", "out", "tmp"}; !slices.Equal(mounted, want) {
		t.Errorf("the mounts are %q, want %q", mounted, want)
	}
	run, err := (&Launcher{command: []string{"docker"}, image: emptyImage}).inContainer(p)
	if err != nil {
		t.Fatal(err)
	}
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
		"container": "podman does not respond; start it, and run the test again\npodman info: exit status 125: no machine",
		"lima":      `FAULTLINE_LAUNCHER="lima" names no command`,
	} {
		t.Setenv(Variable, setting)
		var unavailable *UnavailableError
		if _, err := Find(); !errors.As(err, &unavailable) || !strings.Contains(err.Error(), want) {
			t.Errorf("%s gives %v, want %q", setting, err, want)
		}
	}
}

// Docker and Podman read --mount as a line of CSV. nerdctl splits it at commas.
func TestEnginesCanParseMounts(t *testing.T) {
	for _, engine := range engines {
		for _, dir := range []string{"/my shop", `/a "b"`, "/a,b"} {
			splits := engine == "nerdctl" || engine == "finch"
			cmd, err := (&Launcher{command: []string{engine}}).inContainer(process{args: []string{"test"}, mounts: []mount{{dir, dir}}})
			if err != nil {
				if !splits || dir != "/a,b" || !strings.Contains(err.Error(), "comma") {
					t.Errorf("%s, %s: %v", engine, dir, err)
				}
				continue
			}
			value := strings.TrimPrefix(cmd.Args[len(cmd.Args)-2], "--mount=")
			fields := strings.Split(value, ",")
			if !splits {
				fields, err = csv.NewReader(strings.NewReader(value)).Read()
			}
			if want := []string{"type=bind", "source=" + dir, "target=" + dir}; !slices.Equal(fields, want) {
				t.Errorf("%s reads %q (%v), want %q", engine, fields, err, want)
			}
		}
	}
}

func TestOtherWindowsPaths(t *testing.T) {
	translate := func(artifacts string) process {
		cmd := &exec.Cmd{Path: "test", Args: []string{"test", `-test.run=a\d`, `-test.cpuprofile=out\cpu`}, Env: []string{"FAULTLINE_ARTIFACTS=" + artifacts}}
		return describe(cmd, true, "temp", "temp", "cache")
	}
	if p := translate(`out\runs`); p.err != nil || p.settings[0] != "FAULTLINE_ARTIFACTS=out/runs" || !slices.Equal(p.args[1:], []string{`-test.run=a\d`, "-test.cpuprofile=out/cpu"}) {
		t.Errorf("got %+v", p)
	}
	for _, path := range []string{`\\wsl$\Ubuntu\home`, `\runs`, `C:runs`} {
		if translate(path).err == nil {
			t.Errorf("%s is not refused", path)
		}
	}
}

// The script stands for Lima, which finds only files below the home directory.
func TestLimaGetsItsFilesFromTheCache(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("the launcher is a shell script")
	}
	home := filepath.Join(t.TempDir(), "my home")
	lima := filepath.Join(home, "lima")
	script := "#!/bin/sh\ncase $2 in \"$HOME\"/*) exec \"$@\";; esac\nexit 127\n"
	if err := errors.Join(os.Mkdir(home, 0o755), os.WriteFile(lima, []byte(script), 0o700)); err != nil {
		t.Fatal(err)
	}
	t.Setenv("HOME", home)
	t.Setenv(Variable, lima)
	l, err := Find()
	if err != nil {
		t.Fatal(err)
	}
	var out bytes.Buffer
	cmd := exec.Command("/bin/sh", "-c", "echo $TMPDIR")
	cmd.Dir, cmd.Stdout = home, &out
	if _, err := l.Run(cmd, home); err != nil || out.String() != filepath.Join(home, "tmp")+"\n" {
		t.Errorf("TMPDIR is %q (%v)", &out, err)
	}
	if advice, err := l.Run(cmd, t.TempDir()); err == nil || !bytes.Contains(advice, []byte("writable: true")) {
		t.Errorf("a cache that is not shared gives %q (%v)", advice, err)
	}
}
