package existing

import (
	"archive/zip"
	"bytes"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func TestUnusedOverlaps(t *testing.T) {
	const graph = `app a.test/mono/rpc@v1.0.0
app b.test/lib/v2@v2.0.0
app c.test/both/part@v1.0.0
app d.test/ours/part@v1.0.0
b.test/lib/v2@v2.0.0 a.test/mono@v1.0.0
b.test/lib/v2@v2.0.0 a.test/mono/rpc/old@v1.0.0
b.test/lib/v2@v2.0.0 a.test/monorail@v1.0.0
b.test/lib/v2@v2.0.0 b.test/lib@v1.0.0
b.test/lib/v2@v2.0.0 c.test/both@v1.0.0
` + library + `@v0.1.0 d.test/ours@v1.0.0
`
	const sums = `a.test/mono v1.0.0/go.mod h1:x
a.test/mono/rpc v1.0.0 h1:x
b.test/lib/v2 v2.0.0 h1:x
c.test/both v1.0.0 h1:x
c.test/both/part v1.0.0 h1:x
d.test/ours/part v1.0.0 h1:x
`
	if got, want := unusedOverlaps(graph, sums), []string{"a.test/mono", "a.test/mono/rpc/old"}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

// publish adds v1.0.0 of a module with one package to the folder of a module proxy.
func publish(t *testing.T, proxy, path, requirements, file string) {
	t.Helper()
	goMod := "module " + path + "\n\ngo 1.21\n" + requirements
	var archive bytes.Buffer
	w := zip.NewWriter(&archive)
	for name, text := range map[string]string{"go.mod": goMod, file: "package p\n"} {
		entry, err := w.Create(path + "@v1.0.0/" + name)
		if err == nil {
			_, err = entry.Write([]byte(text))
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	base := path + "/@v/v1.0.0"
	writeFiles(t, proxy, map[string]string{base + ".info": `{"Version": "v1.0.0"}`, base + ".mod": goMod, base + ".zip": archive.String()})
}

// A library still requires the release in which a package had no module of its own.
func TestModuleThatWasSplit(t *testing.T) {
	goCommand := func(args ...string) string {
		t.Helper()
		out, err := exec.CommandContext(t.Context(), "go", args...).CombinedOutput()
		if err != nil {
			t.Fatalf("go %v: %v\n%s", args, err, out)
		}
		return strings.TrimSpace(string(out))
	}
	proxy, app := t.TempDir(), t.TempDir()
	publish(t, proxy, "a.test/mono", "", "rpc/p.go")
	publish(t, proxy, "a.test/mono/rpc", "", "p.go")
	publish(t, proxy, "a.test/lib", "require a.test/mono v1.0.0\n", "p.go")
	writeFiles(t, app, map[string]string{
		"go.mod": "module example.com/app\n\ngo 1.27.0\n\nrequire (\n\ta.test/lib v1.0.0\n\ta.test/mono/rpc v1.0.0\n)\n",
		"app.go": "package app\n\nimport (\n\t_ \"a.test/lib\"\n\t_ \"a.test/mono/rpc\"\n)\n",
	})
	t.Setenv("GOPROXY", "file://"+proxy+",file://"+filepath.Join(goCommand("env", "GOMODCACHE"), "cache", "download"))
	t.Setenv("GOMODCACHE", filepath.Join(t.TempDir(), "modules"))
	t.Setenv("GOFLAGS", "-modcacherw")
	t.Setenv("GOSUMDB", "off")
	t.Setenv("GOWORK", "off")
	t.Chdir(app)
	goCommand("mod", "tidy")

	work, err := new(Request).writeWorkspace(t.Context(), t.TempDir(), "(devel)", new(overlay))
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv("GOWORK", work)
	if got := goCommand("list", "-deps", "-f={{.Module.Path}}", "."); !strings.Contains(got, "a.test/mono/rpc") {
		t.Errorf("the packages come from %s", got)
	}
}
