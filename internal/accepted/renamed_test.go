package accepted

import (
	"os"
	"strings"
	"testing"
	"testing/fstest"
)

func TestEntriesSurviveARenamedModule(t *testing.T) {
	for _, c := range []struct{ module, recorded, want string }{
		{"new.org/shop", "old.org/x/shop old.org/x/shop/api", "new.org/shop new.org/shop/api"},
		{"shop/v2", "shop/api", "shop/v2/api"},
		{"shop", "shop/v2 shop/v2/api", "shop shop/api"},
		{"shop", "shop/api shop/gone", "shop/api shop/gone"},
		{"shop", "shop/gone", "shop/gone"},
	} {
		var entries string
		for pkg := range strings.FieldsSeq(c.recorded) {
			entries += pkg + " TestA | leak | worker\n"
		}
		dir, test := t.TempDir(), &fstest.MapFile{Data: []byte("func TestA(t *testing.T) {}")}
		err := os.CopyFS(dir, fstest.MapFS{
			"go.mod":        {Data: []byte("// A comment.\nmodule " + c.module + "\n")},
			FileName:        {Data: []byte(entries)},
			"a_test.go":     test,
			"api/a_test.go": test,
		})
		if err != nil {
			t.Fatal(err)
		}
		file, err := Read(dir)
		var packages []string
		for _, e := range file.Entries {
			packages = append(packages, e.Package)
		}
		if got := strings.Join(packages, " "); err != nil || got != c.want || file.IsOutdated != (got != c.recorded) {
			t.Errorf("in %s, %q is read as %q, want %q; error %v", c.module, c.recorded, got, c.want, err)
		}
	}
}
