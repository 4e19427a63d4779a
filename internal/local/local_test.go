package local

import (
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

func TestLayoutsOfMigrations(t *testing.T) {
	for name, layout := range map[string]struct{ applied, leftOut string }{
		"numbers": {"1_a.up.sql 2_b.SQL 3_c.sql 9_cool_down.sql 10_d.sql", "1_a.down.sql 3_c_down.sql embed.go queries/5.sql"},
		"Flyway": {
			"beforeMigrate.sql V1__a.sql V1.1__b.sql V1_2__c.sql later/V1.10__d.sql V2__e.sql R__views.sql afterMigrate.sql",
			"U1__a.sql afterClean.sql",
		},
		"inner words": {"1.do.a.sql 2_up_b.sql 3_undo_rename.sql", "1.undo.a.sql 2_down_b.sql"},
		"baseline":    {"B2__all.sql V3__c.sql", "B1__all.sql V1__a.sql V2__b.sql"},
		"vendors":     {"V1__a.sql", "mysql/V1__a.sql mysql/V2__b.sql"},
		"Prisma":      {"0_init/migration.sql 20260101_b/migration.sql", "0_init/down.sql migration_lock.toml"},
	} {
		t.Run(name, func(t *testing.T) {
			files, dir := fstest.MapFS{}, t.TempDir()
			for name := range strings.FieldsSeq(layout.applied + " " + layout.leftOut) {
				files[name] = &fstest.MapFile{}
			}
			if err := os.CopyFS(dir, files); err != nil {
				t.Fatal(err)
			}
			schema, err := ReadSchema(dir)
			if err != nil {
				t.Fatal(err)
			}
			var applied []string
			for _, m := range schema.Migrations {
				applied = append(applied, m.name)
			}
			leftOut := slices.Concat(slices.Collect(maps.Values(schema.LeftOut))...)
			slices.Sort(leftOut)
			if strings.Join(applied, " ") != layout.applied || strings.Join(leftOut, " ") != layout.leftOut {
				t.Errorf("applies %v and leaves out %v, want %+v", applied, leftOut, layout)
			}
		})
	}
}

func TestDownSections(t *testing.T) {
	for _, script := range []string{
		"-- +migrate Down\nDROP;\n-- +migrate Up\nCREATE;",
		"-- Up Migration\nCREATE;\n-- Down Migration\nDROP;",
		"CREATE;\n-- //@UNDO\nDROP;",
	} {
		if up := upSection(script); !strings.Contains(up, "CREATE") || strings.Contains(up, "DROP") {
			t.Errorf("the up section of %q is %q", script, up)
		}
	}
}

func TestParse(t *testing.T) {
	for value, want := range map[string]string{
		"postgres=:5433": "postgres=localhost:5433",
		"postgresql://app:secret@db/shop?sslmode=disable": "postgres://app@db:5432/shop",
		"postgres=postgres://[::1]?locale=C":              "postgres://@localhost:5432/?locale=C",
		"redis://:secret@cache/1":                         "redis=cache:6379",
	} {
		server, err := Parse(value)
		again, _ := Parse(server.String())
		if err != nil || server.String() != want || again != server {
			t.Errorf("%s: got %v (%v), and %v from its replay command; want %s", value, server, err, again, want)
		}
	}
	if _, err := Parse("mariadb=db:3306"); err == nil || !strings.Contains(err.Error(), "services/mysql") {
		t.Errorf("got %v, want advice for MariaDB", err)
	}
	for _, value := range []string{"mongo", "mongo://app:secret@db", "mysql://app:secret@db", "redis=postgres://db", "postgres://app:secret@db:x"} {
		if _, err := Parse(value); err == nil || strings.Contains(err.Error(), "secret") {
			t.Errorf("%s: got %v, want an error without the password", value, err)
		}
	}
}
