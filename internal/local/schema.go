package local

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/hmdsefi/faultline/internal/textfile"
)

// Schema is a script, or a directory of migrations in the layout of a common tool.
type Schema struct {
	Migrations []Migration         // in the order in which they apply
	LeftOut    map[string][]string // all other files of the directory, by what they are
}

// Migration is a script of a schema.
type Migration struct {
	Path string
	SQL  string // without its down section

	name string // the path within the directory, with slashes
}

var (
	upMarker   = lazyPattern(`(?im)^\s*--\s*(\+goose\s+up|\+migrate\s+up|migrate:up|up migration[ \t\r]*$)`)
	downMarker = lazyPattern(`(?im)^\s*(--\s*(\+goose\s+down|\+migrate\s+down|migrate:down|//\s*@UNDO)\b|` +
		`--\s*down migration[ \t\r]*$|---- create above / drop below ----)`)

	// downName matches what is certainly a down migration, and downSuffix what may also be 7_cool_down.sql.
	downName   = lazyPattern(`(?i)(^|\.)(down|undo|rollback)\.|^(?-i:U)\d[\d._]*__`)
	downSuffix = lazyPattern(`(?i)[_-](down|undo|rollback)\.sql$|^(\d+[_-])(down|undo)[_-].*`)
	removes    = lazyPattern(`(?i)\b(DROP|DELETE\s+FROM|TRUNCATE)\b`)

	// goMigration matches the migrations that goose and bun compile into a program.
	goMigration = lazyPattern(`^\d+_[^/]*\.go$`)
	// ownFolder matches the migrations of Prisma, Diesel and Hasura, which each have a folder.
	ownFolder = lazyPattern(`(?i)^[^/]+/(migration|up)\.sql$`)
	// flywayName matches a versioned or baseline migration, with its prefix and its version, or a repeatable migration.
	flywayName = lazyPattern(`^([VB])(\d+(?:[._]\d+)*)(?:__|\.(?i:sql)$)|^R__`)
	// flywayCallback matches a callback, with its event.
	flywayCallback = lazyPattern(`^((?:before|after)(?:Each)?(?:Migrate|Undo|Clean|Info|Validate|Baseline|Repair)[A-Za-z]*)(?:__|\.)`)
)

// ErrGoMigration says that a directory has a migration in Go. The other files alone would give another schema.
var ErrGoMigration = errors.New("a migration in Go, which only your own program can apply")

// ReadSchema reads a .sql file or a directory of migrations.
func ReadSchema(root string) (*Schema, error) {
	dir, names, err := listFiles(root)
	if err != nil {
		return nil, err
	}
	s := &Schema{LeftOut: map[string][]string{}}
	for _, name := range names {
		if goMigration().MatchString(name) && !strings.HasSuffix(name, "_test.go") {
			return nil, fmt.Errorf("%s is %w", filepath.Join(dir, name), ErrGoMigration)
		}
		if !strings.EqualFold(path.Ext(name), ".sql") {
			s.leaveOut(name, "files that do not end in .sql")
			continue
		}
		m := Migration{Path: filepath.Join(dir, filepath.FromSlash(name)), name: name}
		text, err := textfile.Read(m.Path, textfile.MaxData)
		if err != nil {
			return nil, err
		}
		m.SQL = upSection(text)
		if kind := m.unwantedKind(names); kind != "" {
			s.leaveOut(name, kind)
			continue
		}
		s.Migrations = append(s.Migrations, m)
	}
	if len(s.Migrations) == 0 {
		return nil, fmt.Errorf("%s has no .sql files to apply", root)
	}
	slices.SortStableFunc(s.Migrations, func(a, b Migration) int { return cmp.Compare(a.sortKey(), b.sortKey()) })
	s.startAtBaseline()
	return s, s.removeRepeatedVersions()
}

// upSection returns a script without its down section. Its other lines keep their numbers.
func upSection(sql string) string {
	down := downMarker().FindStringIndex(sql)
	if down == nil {
		return sql
	}
	before, rest := sql[:down[0]], sql[down[0]:]
	up := upMarker().FindStringIndex(rest)
	if up == nil {
		return before
	}
	return before + strings.Repeat("\n", strings.Count(rest[:up[0]], "\n")) + upSection(rest[up[0]:])
}

// listFiles returns the files below a directory, or a single file. Their names are relative to dir.
func listFiles(root string) (dir string, names []string, err error) {
	info, err := os.Stat(root)
	if err != nil || !info.IsDir() {
		return filepath.Dir(root), []string{filepath.Base(root)}, err
	}
	err = fs.WalkDir(os.DirFS(root), ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil && name == ".":
			return fmt.Errorf("%s: %w", root, err)
		case err != nil, entry.IsDir() && name != "." && entry.Name()[0] == '.': // such as a database's volume, or .git
			names = append(names, name+"/")
			return fs.SkipDir
		case !entry.IsDir():
			names = append(names, name)
		}
		return nil
	})
	return root, names, err
}

func (s *Schema) leaveOut(name, kind string) { s.LeftOut[kind] = append(s.LeftOut[kind], name) }

// unwantedKind says what a script is if it must not be applied, or returns "". all are the files of its schema.
func (m Migration) unwantedKind(all []string) string {
	base := path.Base(m.name)
	switch event := m.callback(); {
	case m.isDown(all):
		return "down migrations"
	case event != "" && event != "beforeMigrate" && event != "afterMigrate":
		return "callbacks of Flyway"
	case base != m.name && !ownFolder().MatchString(m.name) && !flywayName().MatchString(base):
		return "scripts in subfolders"
	}
	return ""
}

func (m Migration) isDown(all []string) bool {
	base := path.Base(m.name)
	if downName().MatchString(base) {
		return true
	}
	if !downSuffix().MatchString(base) || flywayName().MatchString(base) || upMarker().MatchString(m.SQL) {
		return false
	}
	stem := downSuffix().ReplaceAllString(m.name, "$2")
	hasUp := slices.ContainsFunc(all, func(other string) bool { return other != m.name && strings.HasPrefix(other, stem) })
	isPrefix := downSuffix().FindStringSubmatch(base)[2] != "" // 8_undo_rename.sql is an up migration that drops
	return hasUp || !isPrefix && removes().MatchString(m.SQL)
}

// callback returns the event of a callback of Flyway, or "".
func (m Migration) callback() string {
	if match := flywayCallback().FindStringSubmatch(m.name); match != nil {
		return match[1]
	}
	return ""
}

// version returns the prefix of a migration of Flyway, and its version in a form that sorts. Both may be empty.
func (m Migration) version() (prefix, version string) {
	if match := flywayName().FindStringSubmatch(path.Base(m.name)); match != nil {
		return match[1], padNumbers(strings.ReplaceAll(match[2], "_", "."))
	}
	return "", ""
}

// sortKey orders migrations by their phase, and then by their numbers and names.
func (m Migration) sortKey() string {
	switch _, version := m.version(); {
	case m.callback() == "beforeMigrate":
		return "0"
	case m.callback() == "afterMigrate":
		return "3"
	case strings.HasPrefix(path.Base(m.name), "R__"):
		return "2" + path.Base(m.name)
	case version != "":
		return "1V" + version
	}
	return "1" + padNumbers(m.name)
}

// padNumbers makes 9_users.sql sort before 10_orders.sql.
func padNumbers(name string) string {
	return number.ReplaceAllStringFunc(name, func(digits string) string { return fmt.Sprintf("%024s", digits) })
}

// startAtBaseline leaves out what the latest baseline migration of Flyway replaces.
func (s *Schema) startAtBaseline() {
	latest := ""
	for _, m := range s.Migrations {
		if prefix, version := m.version(); prefix == "B" {
			latest = version
		}
	}
	s.leaveOutIf("migrations that a baseline replaces", func(m Migration) bool {
		prefix, version := m.version()
		return prefix == "V" && version <= latest || prefix == "B" && version < latest
	})
}

// removeRepeatedVersions deals with subfolders that have the same versions of Flyway, such as for other databases.
// The directory itself takes precedence.
func (s *Schema) removeRepeatedVersions() error {
	isNested := func(m Migration) bool { return strings.Contains(m.name, "/") }
	for i, m := range s.Migrations[1:] {
		previous := s.Migrations[i]
		if m.sortKey() != previous.sortKey() || path.Dir(m.name) == path.Dir(previous.name) {
			continue
		}
		s.leaveOutIf("scripts in subfolders", isNested)
		if len(s.Migrations) == 0 {
			return fmt.Errorf("%s and %s have the same version, so only one of their folders can be the schema", previous.Path, m.Path)
		}
		break
	}
	return nil
}

func (s *Schema) leaveOutIf(kind string, applies func(Migration) bool) {
	for _, m := range s.Migrations {
		if applies(m) {
			s.leaveOut(m.name, kind)
		}
	}
	s.Migrations = slices.DeleteFunc(s.Migrations, applies)
}

var relativeTime = lazyPattern(`(?i)\bINSERT\s+INTO\b[^;]*\b(now\(\)|current_timestamp|current_date|localtimestamp)`)

// HasRelativeTimes reports whether the schema inserts rows with times that depend on when it is applied.
func (s *Schema) HasRelativeTimes() bool {
	return slices.ContainsFunc(s.Migrations, func(m Migration) bool { return relativeTime().MatchString(m.SQL) })
}

// lazyPattern compiles a pattern at its first use. Most test binaries read no schema, and each search for leaks has to
// mark all compiled patterns.
func lazyPattern(expr string) func() *regexp.Regexp {
	return sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(expr) })
}
