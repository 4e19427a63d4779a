package cli

import (
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/human"
)

// A replay builds the same test, as far as the files are there.
func TestReplayKeepsBuildSettings(t *testing.T) {
	t.Setenv("GOWORK", "")
	root := t.TempDir()
	dir, pkg := filepath.Join(root, "artifacts", "TestKV"), filepath.Join(root, "it's a module", "kv")
	module := filepath.Dir(pkg)
	for _, name := range []string{pkg + "/kv.go", module + "/x.mod", module + "/go.work", root + "/elsewhere/x.mod", root + "/elsewhere/go.work", dir + "/x.mod", dir + "/go.work"} {
		if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(name, nil, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	schedule := filepath.Join("testdata", "artifacts", "lost", artifact.ScheduleFile)
	for _, c := range []struct {
		name, work       string
		flags            []string
		schedule, within string // the settings that are left, with either option
	}{
		{"nothing", "", nil, "", ""},
		{"flags", "off", []string{"-mod=mod", "-tags=a,b.é", "-race"}, "off -mod=mod -tags=a,b.é -race", "off -mod=mod -tags=a,b.é -race"},
		{"files of the module", module + "/go.work", []string{"-modfile=" + module + "/x.mod"}, module + "/go.work -modfile=" + module + "/x.mod", module + "/go.work -modfile=" + module + "/x.mod"},
		{"a file beside the package", "", []string{"--modfile=../x.mod"}, "--modfile=../x.mod", "--modfile=../x.mod"},
		{"other files", root + "/elsewhere/go.work", []string{"-modfile=" + root + "/elsewhere/x.mod"}, "", ""},
		{"files that are not here", "/nowhere/go.work", []string{"-modfile=/nowhere/x.mod", "-overlay=" + module, "-mod=vendor"}, "", ""},
		{"files of the artifact", dir + "/go.work", []string{"-modfile=" + dir + "/x.mod"}, "", ""},
		{"what does not matter", "", []string{"-v", "-exec=sh", "-toolexec=sh", "-mod=$(x)", "-tags=a;b", "-race=x"}, "", ""},
	} {
		command := "cd " + human.ShellQuote(pkg) + " && "
		if c.work != "" {
			command += "GOWORK=" + human.ShellQuote(c.work) + " "
		}
		command += "FAULTLINE_SEED=0x7 go test "
		for _, flag := range c.flags {
			command += human.ShellQuote(flag) + " "
		}
		command += "-count=1 -run '^TestKV$' . -mod=mod"
		a := &artifact.Artifact{Report: &artifact.Report{Package: "-", Test: "TestKV", Seed: 7, Replay: artifact.Replay{Command: command}}}
		for _, option := range []struct{ schedule, within, want string }{{schedule, "", c.schedule}, {"", module, c.within}} {
			s := &session{Env: Env{Err: io.Discard}}
			run, text, err := s.testCommand(a, dir, option.schedule, option.within)
			if err != nil {
				t.Fatal(err)
			}
			end := slices.Index(run.Args, "-count=1")
			got := strings.TrimSpace(variable(run.Env, "GOWORK") + " " + strings.Join(run.Args[2:end], " "))
			if got != option.want {
				t.Errorf("%s, within %q: it runs with %q, want %q", c.name, option.within, got, option.want)
			}
			printed := slices.Concat(callsIn(text)...)
			if start := slices.Index(printed, "go"); start < 0 || !slices.Equal(printed[start:], run.Args) || variable(printed, "GOWORK") != variable(run.Env, "GOWORK") {
				t.Errorf("%s: it prints %s and runs %q", c.name, text, run.Args)
			}
		}
	}
}

func TestReplayKeepsArgumentsOfFaultlineTest(t *testing.T) {
	pkg := t.TempDir()
	build := []string{"test", "-race", "-tags=a", "-ldflags=-s -X 'main.v=1 2'", "-mod=mod"}
	rest := []string{"-short", "--focus=TestKV/b", "-skip=^TestKV$/^c$", "-run", "^TestKV$", ".", "-args", "-name=it's"}
	const unsafe = "-ldflags=-extld=other"
	in := &artifact.Invocation{Dir: pkg, Args: slices.Concat([]string{"faultline"}, build, []string{unsafe}, rest)}
	schedule := filepath.Join("testdata", "artifacts", "lost", artifact.ScheduleFile)
	for name, replay := range map[string]artifact.Replay{"list": {Invocation: in}, "text": {Command: in.String()}} {
		for _, within := range []string{"", pkg} {
			var said strings.Builder
			a := &artifact.Artifact{Report: &artifact.Report{Package: "-", Test: "TestKV/b", Replay: replay}}
			run, _, err := (&session{Env: Env{Err: &said}}).testCommand(a, t.TempDir(), schedule, within)
			if err != nil {
				t.Fatal(err)
			}
			want, leftOut := slices.Concat(build, []string{"-count=1"}, rest), unsafe
			if within != "" {
				want, leftOut = want[:len(want)-2], unsafe+" -args -name=it's"
			}
			if run.Args[0] == "go" || !slices.Equal(run.Args[1:], want) {
				t.Errorf("%s, within %q: it runs %q, want %q", name, within, run.Args, want)
			}
			if !strings.HasSuffix(said.String(), ": "+leftOut+"\n") {
				t.Errorf("%s, within %q: the warning %q does not name %s", name, within, &said, leftOut)
			}
		}
	}
}

func TestReplayKeepsArgumentsOfGoTest(t *testing.T) {
	want := strings.Fields("go test -ldflags=-X=main.mode=x -count=1 -short -run ^TestKV$ . -args -nodes=5")
	if got := (origin{}).settings(&artifact.Invocation{Args: want}).commandLine("TestKV"); !slices.Equal(got, want) {
		t.Errorf("it runs %q, want %q", got, want)
	}
}

func TestReplayNamesTheMutantThatItLacks(t *testing.T) {
	s := origin{}.settings(&artifact.Invocation{Args: strings.Fields("faultline mutate --mutant=0a --run ^TestKV$ . -- -race")})
	if got := strings.Join(s.commandLine("TestKV"), " "); got != "go test -race -count=1 -run ^TestKV$ ." || !slices.Equal(s.leftOut, []string{"--mutant=0a"}) {
		t.Errorf("it runs %q, and leaves out %q", got, s.leftOut)
	}
}

// variable returns the last value of a variable among settings.
func variable(settings []string, name string) string {
	value := ""
	for _, s := range settings {
		if v, found := strings.CutPrefix(s, name+"="); found {
			value = v
		}
	}
	return value
}
