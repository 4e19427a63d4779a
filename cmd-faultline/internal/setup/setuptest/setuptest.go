// Package setuptest makes repositories for the tests of faultline init.
package setuptest

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/hmdsefi/faultline/cmd-faultline/internal/setup/deployment"
	"github.com/hmdsefi/faultline/cmd-faultline/internal/setup/repo"
)

// Output runs a program, and returns all that it prints.
func Output(dir, program string, args ...string) (string, error) {
	cmd := exec.Command(program, args...)
	cmd.Dir = dir
	out, err := cmd.CombinedOutput()
	return string(out), err
}

// MustRun is Output for a program that must succeed.
func MustRun(t *testing.T, dir, program string, args ...string) string {
	t.Helper()
	out, err := Output(dir, program, args...)
	if err != nil {
		t.Fatalf("%s %s: %v\n%s", program, args, err, out)
	}
	return out
}

// Program is a main package that does nothing.
const Program = "package main\n\nfunc main() {}\n"

// RepositoryOf returns a git repository with a module that has the main package cmd/api, and more files.
// Git tracks only the commands and the README.
func RepositoryOf(t *testing.T, more ...string) string {
	t.Helper()
	dir := Shop(t, append([]string{"cmd/api/main.go", Program}, more...)...)
	MustRun(t, dir, "git", "init", "--quiet")
	MustRun(t, dir, "git", "add", "cmd")
	if repo.Exists(filepath.Join(dir, "README.md")) {
		MustRun(t, dir, "git", "add", "README.md")
	}
	return dir
}

// Read returns the deployment of the module in a directory, and what has been said about it.
func Read(t *testing.T, from deployment.Source) (d *deployment.Deployment, said *string, err error) {
	t.Helper()
	said = new("")
	m, err := repo.Open(t.Context(), from.Dir, "simtest", func(line string) { *said += line + "\n" })
	if err == nil {
		err = m.Mkdir(m.TestDir)
	}
	if err != nil {
		t.Fatal(err)
	}
	d = deployment.New(m)
	return d, said, d.Read(from)
}

// Tree returns a temporary directory with these files.
func Tree(t *testing.T, files map[string]string) string {
	t.Helper()
	dir, all := t.TempDir(), fstest.MapFS{}
	for name, text := range files {
		all[name] = &fstest.MapFile{Data: []byte(text)}
	}
	if err := os.CopyFS(dir, all); err != nil {
		t.Fatal(err)
	}
	return dir
}

// Shop returns a module without a main package. more are the names and the contents of further files, in turn.
func Shop(t *testing.T, more ...string) string {
	t.Helper()
	t.Setenv("GOWORK", "off")
	t.Setenv("GOPROXY", "off")
	files := map[string]string{"go.mod": "module example.com/shop/v2\n\ngo 1.21\n", "store/store.go": "package store\n"}
	for ; len(more) > 0; more = more[2:] {
		files[more[0]] = more[1]
	}
	return Tree(t, files)
}

// WantAll checks that a text has each part. Any run of white space counts as one blank.
func WantAll(t *testing.T, text string, wants ...string) {
	t.Helper()
	for _, want := range wants {
		if !strings.Contains(strings.Join(strings.Fields(text), " "), want) {
			t.Errorf("%s is missing in:\n%s", want, text)
		}
	}
}

// WantNone checks that a text has none of the parts.
func WantNone(t *testing.T, text string, unwanted ...string) {
	t.Helper()
	for _, part := range unwanted {
		if strings.Contains(strings.Join(strings.Fields(text), " "), part) {
			t.Errorf("%s should not be in:\n%s", part, text)
		}
	}
}
