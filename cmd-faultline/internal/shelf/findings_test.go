package shelf

import (
	"os"
	"testing"

	"github.com/hmdsefi/faultline/artifact"
)

func TestRemoveFindings(t *testing.T) {
	ours := new(artifact.Findings).Encode()
	for name, c := range map[string]struct {
		files map[string][]byte
		left  int
	}{
		"only the report":       {map[string][]byte{"index.html": nil, "findings.json": ours}, 0},
		"a further file":        {map[string][]byte{"index.html": nil, "findings.json": ours, "notes": nil}, 3},
		"another tool's report": {map[string][]byte{"index.html": nil, "findings.json": []byte("{}")}, 2},
	} {
		root, err := os.OpenRoot(t.TempDir())
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = root.Close() })
		for file, data := range c.files {
			if err := root.WriteFile(file, data, 0o644); err != nil {
				t.Fatal(err)
			}
		}
		removeFindings(root, ".")
		if left, _ := os.ReadDir(root.Name()); len(left) != c.left {
			t.Errorf("%s: %v are left, want %d files", name, left, c.left)
		}
	}
}
