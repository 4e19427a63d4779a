package cli

import (
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/artifact"
)

func TestInvocationOfAnOlderArtifact(t *testing.T) {
	for command, want := range map[string]string{
		"cd /src/kv && go test .":                                    "/src/kv||go,test,.",
		`cd '/my src/it'\''s' && GOWORK='a b' X= go test -run '^T$'`: "/my src/it's|GOWORK=a b,X=|go,test,-run,^T$",
		"go test .":                  "||go,test,.",
		"cd $HOME && go test .":      "||",
		"cd 'open && x":              "||",
		"cd a; rm -r b && go test .": "||",
		"go test $(touch x)":         "||",
		"go test . > x":              "||",
		"go test {1..99999999999}":   "||",
		strings.Repeat("(", 1<<20):   "||",
	} {
		in := invocationOf(artifact.Replay{Command: command})
		if got := in.Dir + "|" + strings.Join(in.Env, ",") + "|" + strings.Join(in.Args, ","); got != want {
			t.Errorf("%.40s: got %q, want %q", command, got, want)
		}
	}
}

func TestArtifactAddsNothingToTheCommand(t *testing.T) {
	t.Setenv("GOWORK", "")
	pkg := t.TempDir()
	want := strings.Fields("go test -count=1 -run ^TestKV$ .")
	for _, recorded := range []string{
		"sh -c true",
		"go test -exec=sh -toolexec=sh -o=/tmp/x -vettool=sh -coverprofile=x .",
		"go test -exec sh .",
		"go test -ldflags -short=x .",
		"go test -gcflags -race=x .",
		"go test -ldflags=-extld=sh -gcflags=-importcfg=x -overlay=/dev/null .",
		"go test . -args -test.cpuprofile=x",
		"go test . -args -out=/etc/x",
		"go test . -args -out ../x",
	} {
		in := &artifact.Invocation{Dir: pkg, Env: []string{"GOFLAGS=-exec=sh", "CC=sh", "PATH=."}, Args: strings.Fields(recorded)}
		report := &artifact.Report{Package: "-", Test: "TestKV", Seed: 7, Replay: artifact.Replay{Command: "touch x", Invocation: in}}
		run, _, err := (&session{Env: Env{Err: io.Discard}}).testCommand(&artifact.Artifact{Report: report}, t.TempDir(), "", "")
		if err != nil {
			t.Fatal(err)
		}
		if added := run.Env[len(withoutSeeds(os.Environ())):]; !slices.Equal(run.Args, want) || len(added) != 1 {
			t.Errorf("%s: it runs %q with %q", recorded, run.Args, added)
		}
	}
}

func TestCodeThatCameWithAnArtifactIsNotRun(t *testing.T) {
	root := t.TempDir()
	report := &artifact.Report{Package: "example.org/kv", Test: "TestKV", Seed: 7}
	dir := filepath.Join(root, artifact.Key{Package: report.Package, Test: report.Test, Seed: 7}.Dir())
	beside := filepath.Join(root, "code")
	for _, name := range []string{dir, beside} {
		if err := os.MkdirAll(name, 0o755); err != nil {
			t.Fatal(err)
		}
	}
	for _, recorded := range []string{dir, beside, "."} {
		report.Replay.Dir = recorded
		if found, err := testedDir(report, dir, ""); err == nil {
			t.Errorf("the test would run in %s", found)
		}
	}
	for _, report.Package = range []string{".", "fmt", "github.com/spf13/cobra"} {
		if found, err := testedDir(report, dir, ""); err == nil {
			t.Errorf("the test of %s would run in %s", report.Package, found)
		}
	}
}
