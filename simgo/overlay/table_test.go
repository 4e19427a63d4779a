package overlay

import (
	"bytes"
	"flag"
	"go/format"
	"os"
	"regexp"
	"testing"
)

var generate = flag.Bool("overlay.generate", false, "rewrite the copies of the function table")

// TestTableCopies checks that the generated copies of the function table are current.
func TestTableCopies(t *testing.T) {
	for file, pkg := range map[string]string{"../table.go": "simgo", "testdata/programs/table.go": "main"} {
		want := tableCopy(t, pkg)
		if *generate {
			if err := os.WriteFile(file, want, 0o644); err != nil {
				t.Fatal(err)
			}
		}
		if got, err := os.ReadFile(file); err != nil || !bytes.Equal(got, want) {
			t.Errorf("%s is not a copy of %s (%v); run go generate ./simgo/overlay", file, tableFile, err)
		}
	}
}

// tableCopy returns the table's source for another package: simChoice becomes choice.
func tableCopy(t *testing.T, pkg string) []byte {
	t.Helper()
	source, err := added.ReadFile(tableFile)
	if err != nil {
		t.Fatal(err)
	}
	source = withVersion(source)
	source = regexp.MustCompile(`(?s)^.*?(// simTable )`).ReplaceAll(source, []byte("$1")) // without the header
	source = regexp.MustCompile(`\bsim[A-Z]`).ReplaceAllFunc(source, func(name []byte) []byte { return bytes.ToLower(name[3:]) })
	header := "// Code generated from simgo/overlay/" + tableFile + "; DO NOT EDIT.\n\npackage " + pkg + "\n\n"
	text, err := format.Source(append([]byte(header), source...))
	if err != nil {
		t.Fatal(err)
	}
	return text
}
