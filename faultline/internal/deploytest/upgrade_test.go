//go:build linux

package deploytest

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// newNotes returns a repository with testdata/notes. Since its tag v1.0.0 it has got a migration and another module
// path, and its main package has moved. git ignores a file that it embeds.
func newNotes(t *testing.T) shop {
	if os.Getenv("END_TO_END") == "" {
		t.Skip("builds two releases of another module; END_TO_END=1 runs it")
	}
	s := shop{app: app{t, filepath.Join(t.TempDir(), "my notes")}}
	here, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	clone := filepath.Join(here, "../../..")
	s.write(".gitignore", "built.txt\ngo.work*\nartifacts\n")
	s.write("go.work", strings.ReplaceAll(s.must("cat", clone+"/go.work"), "./", clone+"/")+"\nuse .\n")
	s.write("go.mod", "module example.com/notes\n\ngo 1.27.0\n")
	s.write("server/main.go", s.must("cat", here+"/testdata/notes/main.go.txt"))
	s.write("migrations/1.sql", "CREATE TABLE users (name varchar(40) PRIMARY KEY)")
	s.must("git", "init")
	s.tag("v1.0.0")
	s.must("git", "mv", "server", "cmd")
	s.write("cmd/built.txt", "Notes")
	s.write("go.mod", "module example.com/notes/v2\n\ngo 1.27.0\n")
	s.write("migrations/2.sql", "ALTER TABLE users ADD role text")
	s.write("notes_test.go", s.must("cat", here+"/testdata/notes/notes_test.go.txt"))
	return s
}

func (s shop) tag(name string) {
	s.must("git", "add", ".")
	s.must("git", "-c", "user.name=test", "-c", "user.email=test@example.com", "commit", "-m", name)
	s.must("git", "tag", name)
}

func TestUpgradeFrom(t *testing.T) {
	s := newNotes(t)
	test := func(name string, env ...string) []string {
		env = append(env, "FAULTLINE_PARALLEL=1", "FAULTLINE_SITES=all", "FAULTLINE_SHRINK=off")
		return s.with("off", append(env, "go", "test", "-vet=off", "-v", "-run="+name, ".")...)
	}
	status := []string{"sh", "-c", "git --no-optional-locks status --short; cksum .git/index"}
	before := s.must(status...)
	s.find(`(?s)from v1.0.0 .*embeds the working tree's files.*lacks them: users`, s.must(test(".")...))
	if after := s.must(status...); after != before {
		t.Errorf("the checkout has changed: got\n%s\nwant\n%s", after, before)
	}

	var out string
	for _, c := range []struct{ bug, want string }{
		{"old", `(?s)UpgradeFrom\("latest"\): v1.0.0 does not start.*LICENSE is not set`},
		{"time", `notes\[\].Created in GET / is wrong after the upgrade`},
		{"dirty", `kill: app does not start: panic: the data is dirty`},
		{"panic", `panic: cannot convert milk\s+the upgrade from v1.0.0 to the working tree came after POST /milk\n`},
	} {
		out = s.fails(test("TestNotes", "BUG="+c.bug)...)
		if s.find(c.want, out); strings.Contains(out, "finding 2") || strings.Contains(out, "determinism") {
			t.Errorf("%s: want one finding that repeats, got:\n%s", c.bug, out)
		}
	}
	pin := s.must("cat", filepath.Join(s.find(`artifact: +(.*)`, out), "schedule.json"))

	s.write("migrations/2.sql", "ALTER TABLE users ADD role text NOT NULL; ALTER TABLE users ALTER role SET DEFAULT ''")
	s.find(`contains null values\s+the failed statement: migrations/2.sql`, s.fails(test("TestDatabase")...))

	// After the next release, only the pin still has the migration.
	s.tag("v2.0.0")
	s.write("README", "the work goes on")
	s.must("git", "add", "README")
	s.write("testdata/faultline/TestNotes/milk.json", pin)
	s.find(`(?s)from v1.0.0 to the working tree came.*FAIL: TestNotes/pin=milk`, s.fails(test("TestNotes", "BUG=panic")...))
	s.find(`the upgrades go from v2.0.0`, s.must(test("TestNotes")...))

	s.write("cmd/broken.go", "package main\n\nvar _ = missing\n")
	s.tag("v3.0.0")
	s.write("cmd/broken.go", "package main\n")
	s.find(`(?s)does not build in v3.0.0.*undefined: missing`, s.fails(test("TestNotes")...))
}

func TestMySQLUpgrade(t *testing.T) {
	if !strings.Contains(os.Getenv("INSTALLED"), "mysql") {
		t.Skip("set INSTALLED=mysql")
	}
	s := newNotes(t)
	s.write("notes_test.go", strings.ReplaceAll(s.must("cat", "notes_test.go"), "postgres", "mysql"))
	test := s.with("off", "FAULTLINE_PARALLEL=1", "FAULTLINE_SITES=all", "FAULTLINE_SHRINK=off",
		"go", "test", "-vet=off", "-v", "-run=TestDatabase", ".")
	s.find(`the upgrades go from v1.0.0`, s.must(test...))

	// This migration works on an empty table.
	s.write("migrations/2.sql", "ALTER TABLE users ADD role text;\nALTER TABLE users MODIFY role varchar(9) NOT NULL DEFAULT ''")
	s.find(`the failed statement: migrations/2.sql:2: ALTER TABLE users MODIFY`, s.fails(test...))
}
