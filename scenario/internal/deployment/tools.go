package deployment

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/internal/runner/world/services"
)

// tool has the rules of a migration tool for the files of its directory.
type tool struct {
	name string
	// One of these matches the names or the lines that only this tool uses, or names a file of its own.
	signInName, signInText *regexp.Regexp
	ownFile                string

	fileName      *regexp.Regexp // the tool does not apply other files
	example       string         // of such a name
	refusesOthers bool           // it stops at those files, and does not just ignore them

	up    string     // the tool refuses a file without this line, which signInText matches; may be empty
	rules []textRule // further rules for the text
	sends *sending   // is nil if the tool splits a file as psql does

	// isSame reports whether the tool takes a file for an applied file. It is nil if the version decides.
	isSame func(now, old migration) bool
	// goesByNames says that the tool applies two files with one version.
	goesByNames bool
	// needs reports whether the tool stops if an applied file is gone. It may be nil.
	needs func(gone migration, applied, all []migration) bool
	// hasChecksums says that the tool stops if an applied file has changed.
	hasChecksums bool
}

var tools = []tool{
	{
		name:          "goose",
		signInText:    regexp.MustCompile(`(?im)^\s*--\s*\+goose\s+up`),
		fileName:      regexp.MustCompile(`^\d+_.*\.sql$`),
		example:       "00003_title.sql",
		refusesOthers: true,
		up:            "-- +goose Up",
		rules:         []textRule{hasNoMark, beginsWithUp, hasKnownAnnotations, endsItsBlocks, endsWithSemicolon},
		sends:         &sending{split: atLineEnds, noTransaction: regexp.MustCompile(`(?im)^--\s*\+goose\s*NO TRANSACTION`)},
	},
	{
		name:       "dbmate",
		signInText: regexp.MustCompile(`(?m)^--\s*migrate:up`),
		fileName:   regexp.MustCompile(`^\d+.*\.sql$`),
		example:    "20260103_title.sql",
		up:         "-- migrate:up",
		rules:      []textRule{hasNoMark, beginsWithUp, hasDownAfterUp},
		sends:      &sending{split: asOneQuery, noTransaction: regexp.MustCompile(`(?m)^--\s*migrate:up\b.*\btransaction:false`)},
	},
	{
		name:        "sql-migrate",
		signInText:  regexp.MustCompile(`(?m)^-- \+migrate Up`),
		fileName:    regexp.MustCompile(`\.sql$`),
		example:     "3_title.sql",
		up:          "-- +migrate Up",
		rules:       []textRule{hasNoMarkBeforeUp, endsItsBlocks, endsWithSemicolon},
		sends:       &sending{split: atLineEnds, noTransaction: regexp.MustCompile(`(?m)^-- \+migrate Up\b.*\bnotransaction`)},
		isSame:      migration.hasNameOf,
		goesByNames: true,
		needs:       func(migration, []migration, []migration) bool { return true },
	},
	{
		name:       "golang-migrate",
		signInName: regexp.MustCompile(`^\d+_.*\.up\.sql$`),
		fileName:   regexp.MustCompile(`^\d+_.*\.up\.`),
		example:    "000003_title.up.sql",
		sends:      &sending{split: asOneQuery, isRaw: true},
		// The database stores only the last version.
		needs: func(gone migration, applied, _ []migration) bool { return gone.hasVersionOf(latest(applied)) },
	},
	{
		name:       "Flyway",
		signInName: regexp.MustCompile(`^V\d[\d._]*__`),
		fileName:   regexp.MustCompile(`^([VB]\d+([._]\d+)*(__.*)?|R__.*|(before|after)Migrate(__.*)?)\.sql$`),
		example:    "V3__title.sql",
		rules:      []textRule{mixesNoStatements},
		isSame: func(now, old migration) bool {
			return filepath.Base(now.name) == filepath.Base(old.name) || now.hasVersionOf(old) && now.title == old.title
		},
		// It takes a version above all its files for the work of a newer release.
		needs: func(gone migration, _, all []migration) bool {
			return repeatable.MatchString(filepath.Base(gone.name)) || gone.version != nil && slices.Compare(gone.version, latest(all).version) <= 0
		},
		hasChecksums: true,
	},
	{
		name:       "tern",
		signInText: regexp.MustCompile(`---- create above / drop below ----`),
		fileName:   regexp.MustCompile(`^\d+_.+\.sql$`),
		example:    "003_title.sql",
		rules:      []textRule{hasNoMark},
		sends:      &sending{split: asOneQuery, noTransaction: regexp.MustCompile(`(?m)^---- tern: disable-tx ----$`), splitsMarked: true},
	},
	{
		name:     "Atlas",
		ownFile:  "atlas.sum",
		fileName: regexp.MustCompile(`\.sql$`),
		example:  "20260103_title.sql",
		sends:    &sending{split: asOneQuery, noTransaction: regexp.MustCompile(`(?m)^--\s*atlas:txmode\s+none`), splitsMarked: true},
	},
}

// toolOf recognizes the tool of a release by most of the files in its directory. It returns nil if no tool fits.
func toolOf(dir string, files []migration) *tool {
	for i, t := range tools {
		signed := 0
		for _, m := range files {
			text := strings.TrimPrefix(m.raw, byteOrderMark)
			if t.signInName != nil && t.signInName.MatchString(filepath.Base(m.name)) || t.signInText != nil && t.signInText.MatchString(text) {
				signed++
			}
		}
		if 2*signed >= len(files) || t.ownFile != "" && exists(filepath.Join(dir, t.ownFile)) {
			return &tools[i]
		}
	}
	return nil
}

func latest(files []migration) migration {
	return slices.MaxFunc(files, func(a, b migration) int { return slices.Compare(a.version, b.version) })
}

// ignores reports whether the tool passes over a file. t may be nil.
func (t *tool) ignores(m migration) bool {
	return t != nil && !t.fileName.MatchString(filepath.Base(m.name))
}

// conflict says why the tool ignores or refuses a new file, or returns "". t may be nil.
func (t *tool) conflict(m migration, applied []migration) string {
	switch {
	case t.ignores(m) && t.refusesOthers:
		return fmt.Sprintf("%s refuses %s; name it like %s", t.name, m.Source, t.example)
	case t.ignores(m):
		return fmt.Sprintf("%s ignores %s; name it like %s", t.name, m.Source, t.example)
	case t == nil:
		return ""
	case t.up != "" && !t.signInText.MatchString(m.SQL):
		return fmt.Sprintf("%s refuses %s; begin it with the line %q", t.name, m.Source, t.up)
	}
	for _, rule := range t.rules {
		breaksIt := func(file migration) bool { return !rule.holds(t.textOf(file)) }
		if breaksIt(m) && !slices.ContainsFunc(applied, breaksIt) { // Otherwise the release has a version of the tool without that rule.
			return fmt.Sprintf("%s refuses %s; %s", t.name, m.Source, rule.fix)
		}
	}
	return ""
}

// takesFor reports whether the tool takes a file for an applied file.
func (t *tool) takesFor(now, old migration) bool {
	if t.isSame != nil {
		return t.isSame(now, old)
	}
	return now.hasNameOf(old) || now.hasVersionOf(old) || now.SQL == old.SQL // A new version is a conflict of its own.
}

// missing says for each applied file that is gone from dir why the tool stops. all are the files of dir. t may be nil.
func (t *tool) missing(dir string, applied, all []migration) (conflicts []string) {
	if t == nil || t.needs == nil {
		return nil
	}
	entries, _ := os.ReadDir(dir) // its migrations have been read
	for _, old := range applied {
		remains := func(m migration) bool { return t.takesFor(m, old) }
		isItsDownFile := func(e os.DirEntry) bool { // golang-migrate is content with it
			return strings.Contains(e.Name(), ".down.") && newMigration(services.Script{}, e.Name()).hasVersionOf(old)
		}
		if !slices.ContainsFunc(all, remains) && !slices.ContainsFunc(entries, isItsDownFile) && t.needs(old, applied, all) {
			const format = "%s is applied and gone, so %s stops; restore it, and undo it in a new file"
			conflicts = append(conflicts, fmt.Sprintf(format, filepath.Join(dir, old.name), t.name))
		}
	}
	return conflicts
}
