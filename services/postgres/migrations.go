package postgres

import (
	"cmp"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// script is SQL that builds a part of the schema.
type script struct {
	source string // file or option that it comes from
	sql    string
}

// scripts returns the scripts of Options.Schema, Options.Scripts and Options.Migrations, in order.
//
//faultline:allow environment the schema is read outside the simulation
func (o Options) scripts() ([]script, error) {
	var list []script
	if o.Schema != "" {
		list = append(list, script{"Options.Schema", o.Schema})
	}
	for _, path := range o.Scripts {
		sql, err := os.ReadFile(path)
		if err != nil {
			return nil, fmt.Errorf("Options.Scripts: %w; name a file, relative to the test's package", err)
		}
		list = append(list, script{path, strings.TrimPrefix(string(sql), "\ufeff")})
	}
	if o.Migrations == "" {
		return list, nil
	}
	dir := o.Migrations
	entries, err := os.ReadDir(dir)
	if info, _ := os.Stat(dir); info != nil && !info.IsDir() {
		dir, entries, err = filepath.Dir(dir), []os.DirEntry{fs.FileInfoToDirEntry(info)}, nil
	}
	if err != nil {
		return nil, fmt.Errorf("Options.Migrations: %w; name a directory, relative to the test's package", err)
	}
	entries = slices.DeleteFunc(entries, func(e os.DirEntry) bool {
		return !strings.HasSuffix(e.Name(), ".sql") || strings.HasSuffix(e.Name(), ".down.sql")
	})
	if len(entries) == 0 {
		return nil, fmt.Errorf("Options.Migrations: %s has no .sql files; name the directory that has them, or use Options.Migrate", o.Migrations)
	}
	slices.SortStableFunc(entries, func(a, b os.DirEntry) int { return cmp.Compare(sortKey(a.Name()), sortKey(b.Name())) })
	for _, e := range entries {
		path := filepath.Join(dir, e.Name())
		sql, err := os.ReadFile(path)
		if err != nil {
			return nil, fmt.Errorf("Options.Migrations: %w", err)
		}
		up := downMarker.Split(strings.TrimPrefix(string(sql), "\ufeff"), 2)[0]
		list = append(list, script{path, up})
	}
	return list, nil
}

// downMarker is the line that begins the down section of a migration.
var downMarker = regexp.MustCompile(`(?im)^\s*(--\s*(\+goose\s+down|\+migrate\s+down|migrate:down)\b|---- create above / drop below ----)`)

var number = regexp.MustCompile(`\d+`)

// sortKey pads the numbers in a file name, so that 9_users.sql comes before 10_orders.sql.
func sortKey(name string) string {
	return number.ReplaceAllStringFunc(name, func(digits string) string { return fmt.Sprintf("%024s", digits) })
}

var createRole = regexp.MustCompile(`(?i)\bCREATE\s+(?:ROLE|USER)\s+(?:"([^"]+)"|(\w+))`)

// createsRole reports whether one of the scripts has a statement that creates a role.
func createsRole(scripts []script, role string) bool {
	for _, s := range scripts {
		if !strings.Contains(strings.ToLower(s.sql), strings.ToLower(role)) { // this test is faster
			continue
		}
		for _, m := range createRole.FindAllStringSubmatch(s.sql, -1) {
			if m[1]+strings.ToLower(m[2]) == role {
				return true
			}
		}
	}
	return false
}

// place returns the source and the line of a character of a query, counted from 1. 0 is no character.
func (s script) place(q query, position int) string {
	characters := []rune(q.sql)
	if position < 1 || position > len(characters) {
		if q.sql == s.sql {
			return s.source
		}
		position = len(characters) // a statement's last line is better than none
	}
	return fmt.Sprintf("%s:%d", s.source, 1+strings.Count(s.sql[:q.offset]+string(characters[:position-1]), "\n"))
}
