package postgres

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/hmdsefi/faultline/internal/runner/sqlnode"
)

// script is a script in the dialect of PostgreSQL.
type script sqlnode.Script

func (o Options) sources() sqlnode.Sources {
	return sqlnode.Sources{
		Package:    "postgres",
		Schema:     o.Schema,
		Scripts:    o.Scripts,
		Migrations: o.Migrations,
		HasMigrate: o.Migrate != nil,
	}
}

var createRole = regexp.MustCompile(`(?i)\bCREATE\s+(?:ROLE|USER)\s+(?:"([^"]+)"|(\w+))`)

// createsRole reports whether one of the scripts has a statement that creates a role.
func createsRole(scripts []sqlnode.Script, role string) bool {
	for _, s := range scripts {
		if !strings.Contains(strings.ToLower(s.SQL), strings.ToLower(role)) { // this test is faster
			continue
		}
		for _, m := range createRole.FindAllStringSubmatch(s.SQL, -1) {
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
		if q.sql == s.SQL {
			return s.Source
		}
		position = len(characters) // a statement's last line is better than none
	}
	return fmt.Sprintf("%s:%d", s.Source, 1+strings.Count(s.SQL[:q.offset]+string(characters[:position-1]), "\n"))
}
