package recheck

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestDoubt(t *testing.T) {
	for name, c := range map[string]struct {
		edit, binary, variable, place string
		undeclared, want              string
	}{
		"nothing has changed":       {binary: "old", want: "the program has not changed"},
		"the service":               {edit: "store/store.go", binary: "new"},
		"a dependency":              {binary: "new"},
		"a file that it reads":      {edit: "data/app.conf", binary: "old"},
		"a new file in a directory": {edit: "data/2.conf", binary: "old"},
		"a file that nobody reads":  {edit: "notes.txt", binary: "old", want: "the program has not changed"},
		"only the test":             {edit: "a_test.go", binary: "new", place: "store.go:1", want: "only the test has changed"},
		"only the test, no place":   {edit: "a_test.go", binary: "new", want: "only the test has changed"},
		"the test and the service":  {edit: "a_test.go store/store.go", binary: "new"},
		"code that is not linked":   {edit: "store/store.go", binary: "old", want: "the program has not changed"},
		"a service in the test":     {edit: "a_test.go", binary: "new", place: "a_test.go:1"},
		"an undeclared check":       {edit: "store/store.go", binary: "new", undeclared: "a"},
		"that check may be gone":    {edit: "a_test.go store/store.go", binary: "new", undeclared: "a", want: `the check "a"`},
		"a variable is gone":        {edit: "store/store.go", binary: "new", variable: "MODE=", want: "MODE was set"},
		"another value":             {edit: "store/store.go", binary: "new", variable: "MODE=safe", want: "MODE had another value"},
		"a new variable":            {edit: "store/store.go", binary: "new", variable: "SAFE=1", want: "SAFE was not set"},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			write := func(name, text string) {
				path := filepath.Join(dir, name)
				_ = os.MkdirAll(filepath.Dir(path), 0o700) // the write fails too
				if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			for _, name := range []string{"go.mod", "a_test.go", "store/store.go", "data/app.conf"} {
				write(name, "old")
			}
			t.Setenv("MODE", "fast")
			was, read := NewProgram("old", []string{"MODE"}), []string{"MODE"}
			was.AddFiles(dir, nil, []string{dir, filepath.Join(dir, "a_test.go"), filepath.Join(dir, "data"), filepath.Join(dir, "data/app.conf")})
			for name := range strings.FieldsSeq(c.edit) {
				write(name, "new")
			}
			if name, value, ok := strings.Cut(c.variable, "="); ok {
				t.Setenv(name, value)
				read = append(read, name)
			}
			got := NewProgram(c.binary, read).ChangesSince(was, dir).Doubt(Finding{Place: c.place}, c.undeclared)
			if !strings.Contains(got, c.want) || (got == "") != (c.want == "") {
				t.Errorf("the doubt is %q, want %q", got, c.want)
			}
		})
	}
}
