package postgres

import (
	"fmt"
	"os"
	"regexp"
	"strings"

	"github.com/hmdsefi/faultline/internal/local"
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
	schema, err := local.ReadSchema(o.Migrations)
	if err != nil {
		return nil, fmt.Errorf("Options.Migrations: %w; name a directory, relative to the test's package, or use Options.Migrate", err)
	}
	for _, m := range schema.Migrations {
		list = append(list, script{m.Path, m.SQL})
	}
	return list, nil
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
