package testbinary

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"testing/fstest"
	"time"
)

// moduleWithCopy returns a builder for a module whose copy of the library has one package with that source.
func moduleWithCopy(t *testing.T, source string) *builder {
	t.Helper()
	const kernel = repository + "kernel"
	const goMod = "module example.com/simtest\ngo 1.27.0\n" +
		"require " + kernel + " v0.1.0\nreplace " + kernel + " => ../third_party/faultline/kernel\n"
	dir := t.TempDir()
	err := os.CopyFS(dir, fstest.MapFS{
		"simtest/go.mod":                      {Data: []byte(goMod)},
		"simtest/overlay.json":                {Data: []byte("{}")},
		"third_party/faultline/kernel/go.mod": {Data: []byte("module " + kernel + "\n")},
		"third_party/faultline/kernel/a.go":   {Data: []byte(source)},
	})
	if err != nil {
		t.Fatal(err)
	}
	b, err := newBuilder(t.Context(), filepath.Join(dir, "simtest"), []string{"GOWORK=off", "GOFLAGS=-buildvcs=false"}, nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(b.close)
	return b
}

// compiledKernel returns the build ID that the copied package gets.
func compiledKernel(t *testing.T, b *builder, flags ...string) string {
	t.Helper()
	overlay, err := b.extendOverlay("overlay.json", flags)
	if err != nil {
		t.Fatal(err)
	}
	id, err := b.output(b.dir, []string{exportArchives}, b.command, "list", "-overlay="+overlay, "-export", "-f={{.BuildID}}", repository+"kernel")
	if err != nil {
		t.Fatal(err)
	}
	return string(id)
}

func TestCopiesOfTheLibraryShareABuild(t *testing.T) {
	t.Setenv(CacheVariable, t.TempDir())
	const source = "package kernel\n"
	first := compiledKernel(t, moduleWithCopy(t, source))
	if compiledKernel(t, moduleWithCopy(t, source)) != first {
		t.Error("an equal copy is compiled again")
	}
	if compiledKernel(t, moduleWithCopy(t, source+"var Edited bool\n")) == first {
		t.Error("an edit of the copy is ignored")
	}
	if compiledKernel(t, moduleWithCopy(t, source), "-ldflags=-w=false") == first {
		t.Error("a debugger does not get the module's own files")
	}
}

func TestSharedCopyIsAsOldAsItsSource(t *testing.T) {
	t.Setenv(CacheVariable, t.TempDir())
	b := moduleWithCopy(t, "package kernel\n")
	compiledKernel(t, b)
	own, edited := filepath.Join(b.ownLibrary, "kernel", "a.go"), time.Unix(1e9, 0)
	step := fmt.Appendln(nil, edited.Add(time.Hour).UnixNano(), filepath.Join(b.sharedLibrary, "kernel", "a.go"))
	if err := errors.Join(os.Chtimes(own, edited, edited), os.WriteFile(filepath.Join(b.temp, stepsFile), step, 0o600)); err != nil {
		t.Fatal(err)
	}
	if name := b.changedSince(edited.Add(time.Minute)); name != "" {
		t.Errorf("%s counts as changed, although it was only copied", name)
	}
	if name := b.changedSince(edited.Add(-time.Minute)); name != own {
		t.Errorf("the changed file is %q, want %s", name, own)
	}
}

func TestEditedSharedCopyIsReplaced(t *testing.T) {
	t.Setenv(CacheVariable, t.TempDir())
	const source = "package kernel\n"
	b := moduleWithCopy(t, source)
	compiledKernel(t, b)
	shared := filepath.Join(b.sharedLibrary, "kernel", "a.go")
	if err := os.WriteFile(shared, []byte(source+"var Edited int\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	compiledKernel(t, moduleWithCopy(t, source))
	if got, err := os.ReadFile(shared); err != nil || string(got) != source {
		t.Errorf("another repository builds %q (%v), want its own source", got, err)
	}
}
