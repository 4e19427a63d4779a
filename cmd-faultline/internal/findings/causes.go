package findings

import (
	"database/sql"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/internal/finding"
)

// causesSchema has the causes that the failures of a scenario's finding have had. A finding without a cause, or
// with an empty cause, stands for every failure in its words.
const causesSchema = `CREATE TABLE IF NOT EXISTS causes (
	finding INTEGER NOT NULL REFERENCES findings,
	test    INTEGER NOT NULL REFERENCES tests,
	cause   TEXT NOT NULL, -- as an accepted entry has it
	code    TEXT NOT NULL, -- under suspicion, one key a line; it holds only for that version of the test
	PRIMARY KEY (finding, test, cause, code)
) WITHOUT ROWID`

const insertCause = `INSERT INTO causes VALUES (?, ?, ?, ?) ON CONFLICT DO NOTHING`

// Cause is the cause of a scenario's failure, as text. It is zero for other failures.
type Cause struct {
	Entry string // as an accepted entry has it
	Code  string // see finding.Cause.Evidence
}

// parse reports false for the zero value, and for a form that only a later release knows.
func (c Cause) parse() (_ finding.Cause, ok bool) {
	if !finding.IsCause(c.Entry) {
		return finding.Cause{}, false
	}
	cause, err := finding.ParseCause(c.Entry)
	cause.AddEvidence(c.Code)
	return cause, err == nil
}

// storedCause is a row of the table, with its finding.
type storedCause struct {
	Cause
	of         Signature
	id         int64
	state      State
	isReported bool
}

func (s *storedCause) columns() []any {
	return []any{&s.Entry, &s.Code, &s.of.Kind, &s.of.Check, &s.of.Site, &s.id, &s.state, &s.isReported}
}

// isNews reports whether no sweep has reported the finding yet.
func (s storedCause) isNews() bool { return s.state == New && !s.isReported }

// takesIn reports whether a failure belongs to the finding. A finding that people know takes in only what its
// accepted entry would cover, so a further wrong field or a milder trigger is news.
func (s storedCause) takesIn(other finding.Cause) bool {
	own, ok := s.parse()
	return ok && (own.Covers(other) || s.isNews() && (own.Joins(other) || other.Joins(own)))
}

// byCause separates the site of a finding from its cause, if another cause fails in the same words.
const byCause = "; cause: "

// joinByCause returns the signature of the finding that counts a failure, which may not exist yet. If the
// failure has a milder trigger than all others of that finding, the finding takes its words, and isRetold is true.
func joinByCause(tx *sql.Tx, t Test, x Failure) (_ Signature, isRetold bool, _ error) {
	cause, ok := x.Cause.parse()
	if !ok {
		return x.Signature, false, nil
	}
	stored, err := queryAll(tx, (*storedCause).columns, `SELECT coalesce(cause, ''), iif(causes.test = ?, code, ''),
		kind, "check", site, id, state, reported FROM findings LEFT JOIN causes ON id = finding
		WHERE package = ? AND findings.test = ? ORDER BY id`, t.ID, t.Package, t.Name)
	if err != nil {
		return x.Signature, false, err
	}
	own := Signature{Kind: x.Kind, Check: x.Check, Site: x.Site}
	for _, s := range stored {
		switch {
		case s.of != own:
		case s.Entry == "":
			_, err = tx.Exec(insertCause, s.id, t.ID, "", "")
			return own, false, err
		case s.takesIn(cause):
			return own, false, nil
		}
	}
	hasOwnWords := func(s storedCause) bool { return s.of == own }
	if slices.ContainsFunc(stored, hasOwnWords) {
		own.Site += byCause + strings.TrimPrefix(x.Cause.Entry, t.Name+" | ")
	}
	i := slices.IndexFunc(stored, func(s storedCause) bool { return s.takesIn(cause) })
	if i < 0 || slices.ContainsFunc(stored, hasOwnWords) {
		return own, false, nil
	}
	joined := stored[i]
	isAsMild := func(s storedCause) bool {
		other, _ := s.parse()
		return s.id == joined.id && other.Trigger <= cause.Trigger
	}
	if joined.state != Gone && slices.ContainsFunc(stored, isAsMild) {
		return joined.of, false, nil
	}
	_, err = tx.Exec(`UPDATE findings SET kind = ?, "check" = ?, site = ? WHERE id = ?`,
		own.Kind, own.Check, own.Site, joined.id)
	return own, true, err
}

// addCause notes the cause of a failure that a finding has counted.
func addCause(tx *sql.Tx, t Test, id int64, c Cause) (err error) {
	if c.Entry != "" {
		_, err = tx.Exec(insertCause, id, t.ID, c.Entry, c.Code)
	}
	return err
}
