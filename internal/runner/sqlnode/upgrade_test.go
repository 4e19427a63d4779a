package sqlnode

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestMigrationsBetween(t *testing.T) {
	dirWith := func(files string) string {
		dir := t.TempDir()
		for file := range strings.FieldsSeq(files) {
			name, sql, _ := strings.Cut(file, "=")
			if err := os.WriteFile(filepath.Join(dir, name+".sql"), []byte(sql), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		return dir
	}
	for _, c := range []struct{ old, now, want string }{
		{"1=a", "1=a 2=b 3=a", "[b a], 0 edited"},
		{"1=a", "1=x 2=b", "[b], 1 edited"},
		{"1=a", "001_init=a 002=b", "[b], 0 edited"},
		{"V1__t=a R__view=b", "V1__t=a R__view=c", "[c], 0 edited"},
		{"V1__t=a", "V1__t=a V2__u=b B2__all=ab", "is a whole schema"},
	} {
		pending, edited, err := migrationsBetween(dirWith(c.old), dirWith(c.now))
		var texts []string
		for _, s := range pending {
			texts = append(texts, s.SQL)
		}
		if got := fmt.Sprintf("%v, %d edited, %v", texts, len(edited), err); !strings.Contains(got, c.want) {
			t.Errorf("from %s to %s: got %s, want %s", c.old, c.now, got, c.want)
		}
	}
}
