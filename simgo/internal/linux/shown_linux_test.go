//go:build amd64 || arm64

package linux_test

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// newModule returns a real directory that has some of the names that random programs use.
func newModule(t *testing.T) string {
	dir := filepath.Join(t.TempDir(), "module")
	check(os.MkdirAll(dir+"/d/d", 0o750))
	check(os.MkdirAll(dir+"/inner/pkg", 0o750))
	for name, content := range map[string]string{"a": "first", "b": "", "d/a": "nested"} {
		check(os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600))
	}
	check(os.Symlink("d", dir+"/l"))
	return dir
}

// describeTree lists the files below a directory, with their modes and contents.
func describeTree(dir string) (lines []string) {
	check(fs.WalkDir(os.DirFS(dir), ".", func(name string, entry fs.DirEntry, err error) error {
		if err == nil && name != "." {
			content, _ := os.ReadFile(dir + "/" + name) // directories and dangling links have none
			lines = append(lines, sentence(name, must(entry.Info()).Mode(), content))
		}
		return err
	}))
	return lines
}

// The files of a test's module behave like any others, also through "..", and the real files stay untouched.
func TestShownFilesAsOnTheRealMachine(t *testing.T) {
	simulated(t)
	module := newModule(t)
	original := describeTree(module)
	for _, run := range []func(*program){(*program).files, (*program).watches} {
		for seed := range *seeds {
			observe := func(dir string) []string {
				return append(transcript(run, seed, dir+"/inner/pkg/../..", 0), describeTree(dir)...)
			}
			var got []string
			w := simulate(t, seed, func(w *world) {
				w.files.Show(module, module+"/inner/pkg")
				w.node("n1", func() { got = observe(module) })
			})
			want := observe(newModule(t))
			if i := firstDifference(got, want); i >= 0 {
				before := strings.Join(want[max(i-12, 0):i], "\n\t")
				t.Fatalf("seed %d, after\n\t%s\nreal: %s\nnode: %s", seed, before, line(want, i), line(got, i))
			}
			if hidden := w.files.Hidden(); len(hidden) > 0 {
				t.Fatalf("seed %d: %q count as files that the node lacks", seed, hidden)
			}
		}
	}
	if now := describeTree(module); !slices.Equal(now, original) {
		t.Errorf("the real files have changed from %q to %q", original, now)
	}
}
