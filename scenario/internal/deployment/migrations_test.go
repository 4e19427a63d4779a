package deployment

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
			if err := os.WriteFile(filepath.Join(dir, name+".sql"), []byte(strings.NewReplacer("~", " ", "|", "\n").Replace(sql)), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		return dir
	}
	for _, c := range []struct{ old, now, want string }{
		{"1=a", "1=a 2=b 3=a", "[b a], 0 edited, []"},
		{"1=a", "1=x 2=b", "[b], 1 edited, []"},
		{"1=a", "001_init=a 002=b", "[b], 0 edited, []"},
		{"V1__t=a R__view=b", "V1__t=a R__view=c", "[c], 0 edited, []"},
		{"V1__t=a", "V1__t=a V2__u=b B2__all=ab", "is a whole schema"},
		{"9_t=a", "9_t=a 10_u=b", "[b], 0 edited, []"},
		{"1_t=a 3_v=c", "1_t=a 2_u=b 3_v=c", "2_u.sql is new, but 3_v.sql is already applied"},
		{"V1_2__t=a V1_10__v=c", "V1_2__t=a V1_9__u=b V1_10__v=c", "V1_9__u.sql is new"},
		{"1_t=a 2_u=b", "1_t=a 2_v=c", "2_v.sql is new, but 2_u.sql is already applied"},
		{"1_t=a 2_u=b", "1_t=a 3_u=b", "3_u.sql was applied as 2_u.sql"},
		{"1_t=a", "1_t=a 01_u=b", "01_u.sql has the same version as 1_t.sql"},
		{"1_t=a", "1_t=a 2_u=b 2_v=c", "2_v.sql has the same version as 2_u.sql"},
		{"1_t=a 2_u=b", "2_all=ab 3_v=c", "[c], 1 edited, []"},
		{"2026_01=a 2026_02=b", "2026_01=a 2026_02=b 2026_03=c", "[c], 0 edited, []"},
		{"3_v=c", "2_u=--migrate:up 3_v=c", "0 edited, []"},

		// The rules of each tool
		{"1_t.up=a 2_u.up=b", "1_t.up=a", "2_u.up.sql is applied and gone, so golang-migrate stops"},
		{"1_t.up=a 2_u.up=b", "1_t.up=a 2_u.down=x", "[], 0 edited, []"},
		{"1_t.up=a 2_u.up=b", "2_u.up=b 3_v.up=c", "[c], 0 edited, []"},
		{"1_t.up=a", "1_t.up=a 2_u=b", "golang-migrate ignores"},
		{"1_t.up=a seed=b", "1_t.up=a seed=b", "[], 0 edited, []"},
		{"1_t.up=a 2_u=b", "1_t.up=a 2_u.up=b", "0 edited, []"},
		{"1_t.up=a 2_u=b 3_v.up=c", "1_t.up=a 2_u.up=b 3_v.up=c", "2_u.up.sql is new, but 3_v.up.sql is already applied"},
		{"1_t=--+goose~Up", "1_t=--+goose~Up 2_u=b", "goose refuses"},
		{"1_t=--+goose~Up 2_u=--+goose~Up~b", "1_t=--+goose~Up", "[], 0 edited, []"},
		{"1_t=--migrate:up", "1_t=--migrate:up u=--migrate:up~b", "dbmate ignores"},
		{"1_t=--~+migrate~Up 2_u=--~+migrate~Up~b", "2_u=--~+migrate~Up~b", "so sql-migrate stops"},
		{"V1__t=a", "V1__t=a V2_u=b", "Flyway ignores"},
		{"V1__t=a", "V1__t=x", "has changed since it was applied, so Flyway stops"},
		{"V1__t=a V2__u=b", "V2__u=b", "V1__t.sql is applied and gone"},
		{"V1__t=a V2__u=b", "V1__t=a", "[], 0 edited, []"},
		{"V1__t=a", "V1__u=a", "V1__t.sql is applied and gone"},
		{"V1__t=a R__v=b", "V1__t=a", "R__v.sql is applied and gone"},
		{"1_t=--~+migrate~Up", "1_u=--~+migrate~Up", "1_t.sql is applied and gone, so sql-migrate stops"},
		{"1_t=--~+migrate~Up", "1_t=--~+migrate~Up 1_u=--~+migrate~Up|b;", "0 edited, []"},
		{"1_t=--~+migrate~Up", "1_t=--~+migrate~Up 2_u=--~+migrate~Up|b", "with a semicolon"},
		{"1_t=--+goose~Up", "1_t=--+goose~Up u=--+goose~Up|b;", "goose refuses"},
		{"1_t=--+goose~Up", "1_t=--+goose~Up 2_u=a;|--+goose~Up|b;", "move all its SQL"},
		{"1_t=--+goose~Up", "1_t=--+goose~Up 2_u=--a|--+goose~Up|b;~--c|--+goose~Down|d", "0 edited, []"},
		{"1_t=--+goose~Up", "1_t=--+goose~Up 2_u=--+goose~Up|--+goose~StatementBegin|b|--+goose~StatementEnd", "0 edited, []"},
		{"1_t=--migrate:up|--migrate:down", "1_t=--migrate:up|--migrate:down 2_u=--migrate:up|b", "end its up section"},
		{"1_t=--migrate:up|--migrate:down", "1_t=--migrate:up|--migrate:down 2_u=--migrate:down|--migrate:up|b", "end its up section"},
		{"1_t=--migrate:up", "1_t=--migrate:up 2_u=--migrate:up|b", "0 edited, []"},
	} {
		changes, err := migrationsBetween(dirWith(c.old), dirWith(c.now))
		var texts []string
		for _, s := range changes.pending {
			texts = append(texts, s.SQL)
		}
		got := fmt.Sprintf("%v, %d edited, %v, %v", texts, len(changes.edited), changes.conflicts, err)
		if !strings.Contains(got, c.want) {
			t.Errorf("from %s to %s: got %s, want %s", c.old, c.now, got, c.want)
		}
	}
}

func TestNewFileIsSentAsByItsTool(t *testing.T) {
	const (
		goose, sqlMigrate, dbmate, tern = "-- +goose Up\n", "-- +migrate Up\n", "-- migrate:up\n", "\n---- create above / drop below ----"
		index, function                 = "CREATE INDEX CONCURRENTLY ON t (n);\n", "DO $$ a; -- b\nc; $$;\n"
	)
	for _, c := range []struct{ name, old, now, want string }{
		{"_t.sql", goose, goose + "a; b;\n" + index, "transaction, 2 queries"},
		{"_t.sql", goose, "-- +goose NO TRANSACTION\n" + goose + index, "1 queries"},
		{"_t.sql", goose, goose + function, "transaction, 2 queries"},
		{"_t.sql", goose, goose + "-- +goose StatementBegin\n" + function + "-- +goose StatementEnd\n-- the end", "transaction, 1 queries"},
		{"_t.sql", goose, goose + "-- +goose StatementBegin\n" + function, "give each StatementBegin"},
		{"_t.sql", goose, goose + "-- +goose NOTRANSACTION\n" + index, "annotations that goose knows"},
		{"_t.sql", goose, byteOrderMark + goose + "a;", "without a byte order mark"},
		{"_t.sql", sqlMigrate, sqlMigrate + function, "transaction, 2 queries"},
		{"_t.sql", sqlMigrate, "-- +migrate Up notransaction\n" + index + index, "2 queries"},
		{"_t.sql", sqlMigrate, byteOrderMark + sqlMigrate + "a;", "without a byte order mark"},
		{"_t.sql", dbmate, dbmate + index + "-- migrate:down", "transaction, 1 queries"},
		{"_t.sql", dbmate, "-- migrate:up transaction:false\n" + index + index, "1 queries"},
		{"_t.sql", "a;" + tern, index + tern, "transaction, 1 queries"},
		{"_t.sql", "a;" + tern, "---- tern: disable-tx ----\n" + index + index + tern, "as by psql"},
		{"_t.up.sql", "a;", byteOrderMark + "b;" + index, "mark, 1 queries"},
		{"_t.up.sql", "a; -- ;\n" + index, "b;" + index, "as by psql"}, // its tool has the option x-multi-statement
		{"_t.up.sql", "-- a;\n" + index, "b;" + index, "1 queries"},
		{"V__t.sql", "a;", "b;" + index, "a file of its own"},
		{"V__t.sql", "a;", index + index, "as by psql"},
	} {
		oldDir, dir := t.TempDir(), t.TempDir()
		name := func(version string) string { return strings.Replace(c.name, "_", version+"_", 1) }
		for path, text := range map[string]string{oldDir + "/" + name("1"): c.old, dir + "/" + name("1"): c.old, dir + "/" + name("2"): c.now} {
			if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		changes, err := migrationsBetween(oldDir, dir)
		if err != nil || len(changes.pending) != 1 {
			t.Fatalf("%q: %v, %+v", c.now, err, changes)
		}
		if got := describeSending(changes); got != c.want && (len(changes.conflicts) == 0 || !strings.Contains(got, c.want)) {
			t.Errorf("%q after %q: got %s, want %s", c.now, c.old, got, c.want)
		}
	}
}

func describeSending(c migrationChanges) (text string) {
	script := c.pending[0]
	switch {
	case len(c.conflicts) > 0:
		return c.conflicts[0]
	case script.Tool == nil:
		return "as by psql"
	case script.Tool.InTransaction:
		text = "transaction, "
	case strings.HasPrefix(script.SQL, byteOrderMark):
		text = "mark, "
	}
	return fmt.Sprint(text, len(script.Tool.Queries), " queries")
}
