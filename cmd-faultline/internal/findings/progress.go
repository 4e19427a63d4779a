package findings

import (
	"database/sql"
	"errors"
	"fmt"
	"slices"

	"github.com/hmdsefi/faultline/internal/finding"
)

// Test is a test in one version of the code.
type Test struct {
	ID       int64  // in the file; 0 before AddTest
	Package  string // import path
	Name     string // full name, with subtests
	Code     string // hash of the test binary and its inputs
	Revision string // of the version control, for people; may be empty
}

// Part is a part of a test's list of seeds.
type Part struct {
	First int64 // index
	After int64 // index of the first seed behind it
}

// Len returns the number of its seeds.
func (p Part) Len() int64 { return p.After - p.First }

// Property is a property of a sweep, and how many seeds met it.
type Property struct {
	Kind string // sometimes, reachable, always or watermark
	Name string // as the test has it
	Seen int64  // seeds that met it
}

// Failure is a signature that failed in some seeds of a part.
type Failure struct {
	Signature
	Cause   Cause
	Message string // of the first one
	Seed    string // the first one
	Index   int64  // of that seed in the list
	Seeds   int64  // how many
}

// Result is what running a part has shown.
type Result struct {
	Part
	Virtual    VirtualTime // of all seeds
	Failures   []Failure   // each signature once for each cause, in the order of the seeds
	Properties []Property  // with the seeds of this part
}

// BeginSweep makes known what earlier sweeps have reported as news.
func (f *File) BeginSweep() error {
	_, err := f.db.Exec(`UPDATE findings SET state = 'known' WHERE reported AND state IN ('new', 'regressed')`)
	return f.fail(err)
}

// EndSweep records which findings the sweep has reported in their present state. What is news
// among the others stays so.
func (f *File) EndSweep(reported []int64) error {
	return f.change(func(tx *sql.Tx) error {
		for _, id := range reported {
			if _, err := tx.Exec(`UPDATE findings SET reported = 1 WHERE id = ?`, id); err != nil {
				return err
			}
		}
		return nil
	})
}

// AddTest adds a test, or finds it. It sets t.ID.
func (f *File) AddTest(t *Test) error {
	return f.change(func(tx *sql.Tx) error {
		_, err := tx.Exec(`INSERT INTO tests (package, name, code, revision) VALUES (?, ?, ?, ?) ON CONFLICT DO NOTHING`, t.Package, t.Name, t.Code, t.Revision)
		if err != nil {
			return err
		}
		return tx.QueryRow(`SELECT id FROM tests WHERE package = ? AND name = ? AND code = ?`, t.Package, t.Name, t.Code).Scan(&t.ID)
	})
}

// Done returns the parts of a test's list that were run, in order.
func (f *File) Done(t Test) ([]Part, error) {
	list, err := queryAll(f.db, (*Part).columns, `SELECT first, after FROM parts WHERE test = ? ORDER BY first`, t.ID)
	return list, f.fail(err)
}

// Reached returns the index behind all seeds of a test's list that other versions have run.
func (f *File) Reached(t Test) (int64, error) {
	var after int64
	err := f.db.QueryRow(`SELECT coalesce(max(after), 0) FROM parts JOIN tests ON tests.id = parts.test WHERE package = ? AND name = ? AND tests.id <> ?`,
		t.Package, t.Name, t.ID).Scan(&after)
	return after, f.fail(err)
}

func (p *Part) columns() []any { return []any{&p.First, &p.After} }

// errTwice is a mistake of the sweep, which must not count a seed twice.
var errTwice = errors.New("some of these seeds are counted already")

// Save records the result of a part. It returns the findings that are new or were gone, and so
// need a schedule.
func (f *File) Save(t Test, r Result) ([]Finding, error) {
	var ids []int64
	err := f.change(func(tx *sql.Tx) error {
		if err := addPart(tx, t, r.Part); err != nil {
			return err
		}
		quiet := int64(-1) // since a failure that is new to this version
		for _, failure := range r.Failures {
			id, unshrunk, isNew, err := f.addFailure(tx, t, failure)
			if err != nil {
				return err
			}
			if unshrunk && !slices.Contains(ids, id) {
				ids = append(ids, id)
			}
			if isNew {
				quiet = r.After - failure.Index - 1
			}
		}
		for _, p := range r.Properties {
			if _, err := tx.Exec(`INSERT INTO properties (test, kind, name, seen) VALUES (?, ?, ?, ?)
				ON CONFLICT DO UPDATE SET seen = seen + excluded.seen`, t.ID, p.Kind, p.Name, p.Seen); err != nil {
				return err
			}
		}
		_, err := tx.Exec(`UPDATE tests SET seeds = seeds + ?, virtual = virtual + ?, quiet = CASE WHEN ? < 0 THEN quiet + ? ELSE ? END WHERE id = ?`,
			r.Len(), float64(r.Virtual), quiet, r.Len(), quiet, t.ID)
		return err
	})
	if err != nil {
		return nil, err
	}
	var found []Finding
	for _, id := range ids {
		one, err := f.Finding(id)
		if err != nil {
			return nil, err
		}
		found = append(found, one)
	}
	return found, nil
}

// addPart adds a part, and joins it with those that it touches.
func addPart(tx *sql.Tx, t Test, p Part) error {
	near, err := queryAll(tx, (*Part).columns, `SELECT first, after FROM parts WHERE test = ? AND first <= ? AND after >= ?`, t.ID, p.After, p.First)
	if err != nil {
		return err
	}
	for _, other := range near {
		if other.First < p.After && other.After > p.First && p.Len() > 0 {
			return fmt.Errorf("seeds %d to %d of %s: %w", p.First, p.After-1, t.Name, errTwice)
		}
		p.First, p.After = min(p.First, other.First), max(p.After, other.After)
		if _, err := tx.Exec(`DELETE FROM parts WHERE test = ? AND first = ?`, t.ID, other.First); err != nil {
			return err
		}
	}
	_, err = tx.Exec(`INSERT INTO parts (test, first, after) VALUES (?, ?, ?)`, t.ID, p.First, p.After)
	return err
}

// addFailure counts a failure. It says whether the finding is new or was gone, and whether it is
// the first of its signature in this version.
func (f *File) addFailure(tx *sql.Tx, t Test, x Failure) (id int64, unshrunk, first bool, err error) {
	if brief := finding.WithoutDetails(x.Site); brief != x.Site { // it takes over a finding without details, which stays known
		_, err = tx.Exec(`UPDATE OR IGNORE findings SET site = ? WHERE package = ? AND test = ? AND kind = ? AND "check" = ? AND site = ?`,
			x.Site, t.Package, t.Name, x.Kind, x.Check, brief)
		if err != nil {
			return 0, false, false, err
		}
	}
	as, isRetold, err := joinByCause(tx, t, x)
	if err != nil {
		return 0, false, false, err
	}
	var state State
	err = tx.QueryRow(`SELECT id, state FROM findings WHERE package = ? AND test = ? AND kind = ? AND "check" = ? AND site = ?`,
		t.Package, t.Name, as.Kind, as.Check, as.Site).Scan(&id, &state)
	switch {
	case errors.Is(err, sql.ErrNoRows):
		unshrunk = true
		err = tx.QueryRow(`INSERT INTO findings (package, test, kind, "check", site, message, state, first, first_in, last, last_in, last_code)
			VALUES (?, ?, ?, ?, ?, ?, 'new', ?, ?, ?, ?, ?) RETURNING id`,
			t.Package, t.Name, as.Kind, as.Check, as.Site, x.Message, x.Seed, t.Revision, x.Seed, t.Revision, t.Code).Scan(&id)
	case err == nil:
		unshrunk = state == Gone || isRetold
		err = f.seeAgain(tx, id, t)
		if err == nil && finding.SameFailure(as.key(), x.key()) { // the last seed must fail in the finding's words
			_, err = tx.Exec(`UPDATE findings SET last = ?, message = ? WHERE id = ?`, x.Seed, x.Message, id)
		}
	}
	if err == nil {
		err = addCause(tx, t, id, x.Cause)
	}
	if err != nil {
		return 0, false, false, err
	}
	var total int64
	err = tx.QueryRow(`INSERT INTO hits (finding, test, seeds) VALUES (?, ?, ?)
		ON CONFLICT DO UPDATE SET seeds = seeds + excluded.seeds RETURNING seeds`, id, t.ID, x.Seeds).Scan(&total)
	return id, unshrunk, total == x.Seeds, err
}

// Totals are what a version of a test has run so far.
type Totals struct {
	Seeds   int64       // that were run
	Virtual VirtualTime // of all seeds
	Quiet   int64       // seeds since the last failure that was new to the version
	Once    int64       // findings that one seed has shown
	Unmet   []Property  // that no seed has met
	Failing []Count     // the latest finding first
}

// Count says how many seeds have failed with a signature.
type Count struct {
	Signature
	Seeds int64 // in one version of the code
}

// Totals adds up what was run of a test.
func (f *File) Totals(t Test) (Totals, error) {
	var sum Totals
	err := f.db.QueryRow(`SELECT seeds, virtual, quiet, (SELECT count(*) FROM hits WHERE test = tests.id AND hits.seeds = 1) FROM tests WHERE id = ?`, t.ID).
		Scan(&sum.Seeds, &sum.Virtual, &sum.Quiet, &sum.Once)
	if err != nil {
		return sum, f.fail(err)
	}
	sum.Failing, err = queryAll(f.db, func(c *Count) []any { return []any{&c.Package, &c.Test, &c.Kind, &c.Check, &c.Site, &c.Seeds} },
		`SELECT package, findings.test, kind, "check", site, seeds FROM hits JOIN findings ON id = finding WHERE hits.test = ? ORDER BY id DESC`, t.ID)
	if err != nil {
		return sum, f.fail(err)
	}
	sum.Unmet, err = queryAll(f.db, func(p *Property) []any { return []any{&p.Kind, &p.Name} },
		`SELECT kind, name FROM properties WHERE test = ? AND seen = 0 ORDER BY kind, name`, t.ID)
	return sum, f.fail(err)
}
