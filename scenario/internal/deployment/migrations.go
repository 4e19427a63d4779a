package deployment

import (
	"errors"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/hmdsefi/faultline/internal/runner/sqlnode"
	"github.com/hmdsefi/faultline/internal/runner/world/services"
	"github.com/hmdsefi/faultline/internal/textfile"
)

var (
	// These match two kinds of Flyway's migrations.
	repeatable, baseline = regexp.MustCompile(`^R__`), regexp.MustCompile(`^B\d[\d._]*(__|\.)`)
	// versioned matches the version of a file of golang-migrate or goose, or of Flyway, and its title.
	versioned = regexp.MustCompile(`^(?:(\d+)|[VB](\d+(?:[._]\d+)*))(?:(_.*)|\.\D.*)$`)
	// fillsGaps matches the files of dbmate and sql-migrate. These tools apply a file whatever its version is.
	fillsGaps = regexp.MustCompile(`(?im)^\s*--\s*(migrate:up|\+migrate\s+up)`)
)

// migration is a file of Options.Migrations.
type migration struct {
	services.Script
	raw     string   // is the whole file
	name    string   // is the path within the directory
	version []uint64 // is nil if only the name identifies the file
	title   string   // follows the version; may be empty
}

func readMigrations(dir string) (all []migration, _ error) {
	scripts, err := sqlnode.Sources{Migrations: dir}.Read()
	for _, s := range scripts {
		name, _ := filepath.Rel(dir, s.Source) // The file is below that directory.
		m := newMigration(s, name)
		raw, _ := textfile.ReadBytes(s.Source, textfile.MaxData) // It has just been read.
		if slices.Contains(raw, 0) {
			return nil, fmt.Errorf("%s has zero bytes, as in UTF-16, which no migration tool reads; save it as UTF-8", s.Source)
		}
		m.raw = string(raw)
		all = append(all, m)
	}
	return all, err
}

func newMigration(s services.Script, name string) migration {
	m := migration{Script: s, name: name}
	if match := versioned.FindStringSubmatch(filepath.Base(name)); match != nil {
		for part := range strings.SplitSeq(strings.ReplaceAll(match[1]+match[2], "_", "."), ".") {
			n, _ := strconv.ParseUint(part, 10, 64) // The largest number stands for larger numbers.
			m.version = append(m.version, n)
		}
		m.title = match[3]
	}
	return m
}

func (m migration) hasNameOf(other migration) bool { return m.name == other.name }

func (m migration) hasVersionOf(other migration) bool {
	return m.version != nil && slices.Equal(m.version, other.version)
}

func (m migration) isTwinOf(other migration) bool {
	return m.hasVersionOf(other) && !m.hasNameOf(other)
}

// origin returns the applied migration that a file continues, or nil. all are today's files.
func (m migration) origin(applied, all []migration) *migration {
	if i := slices.IndexFunc(applied, m.hasNameOf); i >= 0 {
		return &applied[i]
	}
	gone := slices.DeleteFunc(slices.Clone(applied), func(old migration) bool { return slices.ContainsFunc(all, old.hasNameOf) })
	for _, fits := range []func(migration) bool{
		func(old migration) bool { return old.SQL == m.SQL && m.hasVersionOf(old) },
		func(old migration) bool { return old.SQL == m.SQL },
		func(old migration) bool { return old.title == m.title && m.hasVersionOf(old) },
	} {
		if i := slices.IndexFunc(gone, fits); i >= 0 {
			return &gone[i]
		}
	}
	return nil
}

// conflict says why a tool that compares versions would skip or refuse a file, or returns "".
func (m migration) conflict(applied, all []migration) string {
	origin, twin := m.origin(applied, all), slices.IndexFunc(all, m.isTwinOf)
	last := latest(applied)
	switch {
	case m.version == nil:
	case origin != nil && origin.version != nil && !m.hasVersionOf(*origin):
		return fmt.Sprintf("%s was applied as %s; restore its version", m.Source, origin.name)
	case origin != nil:
	case twin >= 0:
		return fmt.Sprintf("%s has the same version as %s; give it a version of its own", m.Source, all[twin].name)
	case slices.Compare(m.version, last.version) <= 0 && !fillsGaps.MatchString(m.SQL):
		return fmt.Sprintf("%s is new, but %s is already applied; give the new file a higher version", m.Source, last.name)
	}
	return ""
}

// squashes reports whether a new file has taken the place of an applied file and of all files
// before it. A tool then counts the new file as applied.
func (m migration) squashes(applied, all []migration) bool {
	i := slices.IndexFunc(applied, m.hasVersionOf)
	remains := func(old migration) bool {
		return slices.ContainsFunc(all, func(now migration) bool { return now.hasNameOf(old) || now.SQL == old.SQL })
	}
	return i >= 0 && !slices.ContainsFunc(applied[:i+1], remains) && !slices.ContainsFunc(all, m.isTwinOf)
}

// migrationChanges says how a directory of migrations has changed since an old release.
type migrationChanges struct {
	// pending has the new files, even those with a conflict, so that the rest of the upgrade is tested.
	pending   []services.Script
	edited    []string // has the paths of applied files whose text has changed
	ignored   []string // says for each file of the old release that its tool ignores it
	conflicts []string
	hasTool   bool // says that the tool of the old release is known
}

// migrationsBetween compares a directory of migrations with the directory of an old release.
func migrationsBetween(oldDir, dir string) (c migrationChanges, _ error) {
	shipped, oldErr := readMigrations(oldDir)
	all, err := readMigrations(dir)
	if err := errors.Join(oldErr, err); err != nil {
		return c, err
	}
	t := toolOf(oldDir, shipped)
	applied := slices.DeleteFunc(slices.Clone(shipped), t.ignores)
	if len(applied) == 0 { // The tool was guessed wrongly.
		t, applied = nil, shipped
	}
	c.conflicts, c.hasTool = t.missing(dir, applied, all), t != nil
	// If a release has shipped two files with one number, its tool goes by names.
	goesByNames := slices.ContainsFunc(applied, func(m migration) bool { return slices.ContainsFunc(applied, m.isTwinOf) })
	goesByNames = goesByNames || t != nil && t.goesByNames
	for _, m := range all {
		// The old release of a run has had all its files, including those that its tool ignores.
		origin, name := m.origin(shipped, all), filepath.Base(m.Source)
		if origin != nil && t.ignores(*origin) && t.ignores(m) {
			c.ignored = append(c.ignored, t.conflict(m, applied))
			continue
		}
		switch {
		case origin != nil && origin.SQL == m.SQL:
		case m.Source == filepath.Clean(dir), origin == nil && baseline.MatchString(name):
			return c, fmt.Errorf("Options.Migrations: %s is a whole schema, and does not say how to upgrade the "+
				"old one; name a directory of migrations, or migrate in a command with Job", m.Source)
		case origin == nil && m.squashes(applied, all):
			c.edited = append(c.edited, m.Source)
			continue
		case origin == nil, repeatable.MatchString(name):
			c.pending = append(c.pending, t.scriptOf(m, applied))
		default:
			c.edited = append(c.edited, m.Source)
			if t != nil && t.hasChecksums && m.version != nil && !sameLines(origin.SQL, m.SQL) {
				c.conflicts = append(c.conflicts, fmt.Sprintf("%s has changed since it was applied, so %s stops; restore it", m.Source, t.name))
			}
		}
		if conflict := t.conflict(m, applied); conflict != "" && (origin == nil || !origin.hasNameOf(m)) {
			c.conflicts = append(c.conflicts, conflict)
		} else if conflict := m.conflict(applied, all); conflict != "" && !goesByNames {
			c.conflicts = append(c.conflicts, conflict)
		}
	}
	return c, nil
}

// sameLines reports whether two files differ only in their line ends, which no checksum of a tool includes.
func sameLines(a, b string) bool {
	withoutEnds := strings.NewReplacer("\r", "", "\n", "")
	return withoutEnds.Replace(a) == withoutEnds.Replace(b)
}
