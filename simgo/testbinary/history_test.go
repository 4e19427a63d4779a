//go:build unix

package testbinary

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/internal/previous"
)

// releaseAfter runs a script in a repository whose only commit has a main package, and looks for a release.
// The test is in the directory "tested" if the script makes that.
func releaseAfter(t *testing.T, script, revision string) (*previous.Release, error) {
	t.Helper()
	const begin = `git init -q repo; cd repo; git config user.name test; git config user.email test@example.com
		commit() { git add .; git commit -q --allow-empty -m commit; for tag; do git tag $tag; done; }
		shallow() { cd ..; mv repo full; git clone -q --depth 1 "file://$PWD/full" repo; }
		echo 'package main' > main.go; commit; `
	cmd := exec.Command("sh", "-ec", begin+script)
	cmd.Dir = t.TempDir()
	cmd.Env = append(withoutHookVariables(cmd.Environ()), "GIT_CONFIG_GLOBAL=/dev/null")
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", script, err, out)
	}
	b := &builder{ctx: t.Context(), cache: t.TempDir(), temp: t.TempDir()}
	r := &previous.Release{Revision: revision, TestDir: filepath.Join(cmd.Dir, "repo")}
	if _, err := os.Stat(filepath.Join(r.TestDir, "tested")); err == nil {
		r.TestDir = filepath.Join(r.TestDir, "tested")
	}
	return r, b.findRelease(r)
}

func TestFindRelease(t *testing.T) {
	for _, c := range []struct{ script, revision, want string }{
		{"commit 1.5.2; commit; git tag -am x v1.5.3; commit untagged-1f v2.0.0-rc1 chart/v3.0.0; commit", latest, "v1.5.3"},
		{"commit v1; commit v2; touch a_test.go go.sum cover.out", latest, "v1"},
		{"commit v1; commit v2; touch 2.sql", latest, "v2"},
		{"commit v1; commit; commit v2; git checkout -q HEAD^", latest, "v1"},
		{"commit v1.10.0; commit v1.9.6; commit", latest, "v1.10.0"},
		{"mkdir tested; commit v2.0.0; commit tested/v1.1.0; commit v3.0.0; commit", latest, "tested/v1.1.0"},
		{"mkdir tested; commit release/1.0; commit v2.0.0 other/v3.0.0; commit", latest, "v2.0.0"},
		{"commit v1", latest, "v1"},
		{"commit v1; commit", "HEAD^", "v1"},
		{"", latest, "tag the last release"},
		{"", "v7", "v7; correct it"},
		{"commit v1; commit v2; shallow", latest, "fetch-depth: 0"},
		{"commit v1; commit; shallow", "v1", "fetch-depth: 0"},
	} {
		r, err := releaseAfter(t, c.script, c.revision)
		if err == nil && r.Name != c.want || err != nil && (len(c.want) < 10 || !strings.Contains(err.Error(), c.want)) {
			t.Errorf("%s after %q: got %q and %v, want %q", c.revision, c.script, r.Name, err, c.want)
		}
	}
}

func TestOldDir(t *testing.T) {
	for _, c := range []struct {
		script string
		isOnly bool
		want   string
	}{
		{"git mv main.go api", false, "."},
		{"mv main.go api", true, "."},
		{"cp main.go api; git add .", false, ""},
		{"cp main.go api; commit", false, "api"},
	} {
		r, err := releaseAfter(t, "mkdir api; "+c.script, "HEAD")
		if got := oldDir(r, "api", c.isOnly); err != nil || got != c.want {
			t.Errorf("%s: got %q and %v, want %q", c.script, got, err, c.want)
		}
	}
}
