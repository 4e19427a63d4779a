package sweep

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
)

func TestVersionHasTheFilesThatTestsRead(t *testing.T) {
	root := t.TempDir()
	b := &Binary{Dir: filepath.Join(root, "simtest"), File: filepath.Join(t.TempDir(), "p.test")}
	write := func(file, text string) {
		t.Helper()
		if err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o700), os.WriteFile(file, []byte(text), 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	write(b.inputsFile(), "open "+filepath.Join(root, "schema.sql")+"\x00open "+filepath.Join(root, "main.go")+"\x00")
	for _, step := range []struct {
		file, text string
		isNew      bool
	}{
		{"simtest/testdata/config/kv.yaml", "sync: false", true},
		{"simtest/testdata/config/kv.yaml", "sync: true", true},
		{"simtest/testdata/config/kv.yaml", "sync: true", false},
		{"schema.sql", "CREATE TABLE a", true},
		{"schema.sql", "CREATE TABLE b", true},
		{"main.go", "// a comment", false},
		{"simtest/faultline.db", "findings", false},
	} {
		before := b.version()
		write(filepath.Join(root, step.file), step.text)
		var ofTestdata, ofInputs error
		b.testdata, ofTestdata = hashTestdata(b.Dir)
		b.inputs, ofInputs = b.hashInputs(root)
		if err := errors.Join(ofTestdata, ofInputs); err != nil || (b.version() != before) != step.isNew {
			t.Errorf("after %q in %s, the version %q is %q (%v)", step.text, step.file, before, b.version(), err)
		}
	}
}
