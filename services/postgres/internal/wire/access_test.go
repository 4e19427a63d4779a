package wire

import (
	"strings"
	"testing"
)

func TestAccess(t *testing.T) {
	for sql, want := range map[string]string{
		"SELECT * FROM jobs": "reads jobs",
		`select 1 from public."jobs" where id = $1 for update`:     "reads jobs#7",
		"SELECT * FROM jobs FOR UPDATE SKIP LOCKED":                "reads jobs",
		"UPDATE jobs j SET tries = 3 WHERE name = $2":              "changes jobs#a b",
		"/* update old set */ DELETE\nFROM jobs WHERE id >= 3":     "changes jobs",
		"INSERT INTO jobs VALUES ($1) ON CONFLICT DO UPDATE SET x": "changes jobs#7",
		"WITH due AS (SELECT id FROM timers) DELETE FROM jobs":     "changes jobs",
		"BEGIN": "reads",
	} {
		s := Statements{running: portal{prepared: prepared{sql: sql}, shown: []string{"7", "'a b'"}}}
		access := s.Access()
		words := []string{map[bool]string{false: "reads", true: "changes"}[access.Changes]}
		for _, o := range access.Objects {
			words = append(words, strings.TrimSuffix(o.Name+"#"+o.Part, "#"))
		}
		if got := strings.Join(words, " "); got != want {
			t.Errorf("%s: got %q, want %q", sql, got, want)
		}
	}
}
