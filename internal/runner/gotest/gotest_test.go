package gotest

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/human"
)

func TestPlaceOfThisTest(t *testing.T) {
	t.Run("a (b)/c.d", func(t *testing.T) {
		p := Find(t.Name())
		t.Chdir(t.TempDir())
		if p := Find(t.Name()); p.Dir != startDir {
			t.Errorf("in another directory: found %+v", p)
		}
		if p.Package != "github.com/hmdsefi/faultline/internal/runner/gotest" || !strings.HasSuffix(p.Dir, "gotest") {
			t.Errorf("found %+v", p)
		}
		want := `^TestPlaceOfThisTest$/^a_\(b\)$/^c\.d$`
		if p.Pattern() != want {
			t.Errorf("pattern %s, want %s", p.Pattern(), want)
		}
	})
}

func TestCommandKeepsBuildFlags(t *testing.T) {
	p := Test{Dir: "/a b", Name: "TestX", Flags: []string{"-tags=x,y", "-race"}}
	want := `cd '/a b' && FAULTLINE_SEED=0x1 go test -tags=x,y -race -count=1 -run '^TestX$' .`
	if got := p.Command("FAULTLINE_SEED=0x1"); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

// The command is pasted into a shell that has other variables.
func TestCommandKeepsModules(t *testing.T) {
	t.Setenv("GOWORK", "/a b/go.work")
	t.Setenv("GOFLAGS", "-buildvcs=false -mod=vendor --modfile=/x.mod -v")
	got := Find("TestX").Command("FAULTLINE_SEED=0x1")
	for _, want := range []string{" && GOWORK='/a b/go.work' FAULTLINE_SEED=0x1 go test ", " -mod=vendor -modfile=/x.mod ", " -count=1 -run '^TestX$' ."} {
		if !strings.Contains(got, want) {
			t.Errorf("%s lacks %q", got, want)
		}
	}
	if strings.Contains(got, "buildvcs") || strings.Contains(got, "-v ") {
		t.Errorf("%s has flags that do not matter", got)
	}
	t.Setenv("GOWORK", "")
	if got := Find("TestX").Command(); strings.Contains(got, "GOWORK") {
		t.Errorf("%s sets GOWORK", got)
	}
}

func TestQuoteSurvivesAShell(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("the replay command is for a POSIX shell")
	}
	for _, text := range []string{"", "plain-1.2_x/y:z=@+,", "a b", "it's", `"$HOME" \ * ; & | <`, "^A$/^b\\.c$", "line\nbreak", "ü"} {
		out, err := exec.Command("sh", "-c", "printf %s "+human.ShellQuote(text)).Output()
		if err != nil || string(out) != text {
			t.Errorf("%q came out as %q (%v)", text, out, err)
		}
	}
}

// Flags that are typed after go test are in no build information. A shell that calls itself
// go stands for the go command.
func TestCommandKeepsTypedFlags(t *testing.T) {
	if os.Getenv("GOTEST_PRINT") != "" {
		fmt.Println(Find("TestX").Command())
		return
	}
	if runtime.GOOS != "linux" {
		t.Skip("reads the command line from /proc")
	}
	t.Setenv("GOFLAGS", "-modfile=set.mod")
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	script := human.ShellQuote(self) + " -nodes 5 -test.short -test.run '^TestCommandKeepsTypedFlags$' data; true"
	parent := exec.Command("sh", "-c", script,
		"-modfile", "other.mod", "-mod=mod", "-ldflags", "-X=main.mode=x", "-v", "-args", "-mod=vendor")
	parent.Args[0] = "go"
	parent.Dir = t.TempDir()
	parent.Env = append(os.Environ(), "GOTEST_PRINT=1")
	out, err := parent.CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	want := " go test " + human.ShellQuote("-modfile="+parent.Dir+"/set.mod") + " " + human.ShellQuote("-modfile="+parent.Dir+"/other.mod") + " -mod=mod "
	for _, want := range []string{want, " -short ", " -ldflags=-X=main.mode=x ", " . -args -nodes 5 data\n"} {
		if !strings.Contains(string(out), want) {
			t.Errorf("got %s, want %s", out, want)
		}
	}
}

var _ = flag.Int("nodes", 0, "stands for a flag of a user's test")
