package deployment

import (
	"os"
	"regexp"
	"slices"
	"strings"
)

const byteOrderMark = "\ufeff"

// text is the content of a migration file, in the parts that the rules of the tools look at.
type text struct {
	hasSettings      bool   // a file of Flyway beside it says how it runs
	hasMark          bool   // the file begins with a byte order mark
	beforeUp, fromUp string // the whole file, split before its up line
	upSection        string
}

// textOf returns the text of a file. The parts around its up line are empty if it lacks that line.
func (t *tool) textOf(m migration) text {
	whole, hasMark := strings.CutPrefix(m.raw, byteOrderMark)
	parts := text{upSection: m.SQL, hasMark: hasMark, hasSettings: exists(m.Source + ".conf")}
	if t.up == "" {
		return parts
	}
	if up := t.signInText.FindStringIndex(whole); up != nil {
		parts.beforeUp, parts.fromUp = whole[:up[0]], whole[up[0]:]
	}
	return parts
}

func exists(name string) bool {
	_, err := os.Stat(name)
	return err == nil
}

// textRule is something that a tool demands of each file.
type textRule struct {
	holds func(text) bool
	fix   string
}

var (
	lineComment     = regexp.MustCompile(`--.*`)
	dbmateDown      = regexp.MustCompile(`(?m)^--\s*migrate:down`)
	gooseComment    = regexp.MustCompile(`(?m)^[ \t]*--.*\+goose.*`)
	gooseAnnotation = regexp.MustCompile(`(?i)^--\s*\+goose\s*(up|down|StatementBegin|StatementEnd|NO TRANSACTION|ENVSUB ON|ENVSUB OFF)\s*$`)
	// statementEnd matches a semicolon or the marker StatementEnd, after which only comments follow.
	statementEnd = regexp.MustCompile(`(?i)(;|StatementEnd)(\s|--.*)*\z`)
)

func hasSQL(part string) bool { return strings.TrimSpace(lineComment.ReplaceAllString(part, "")) != "" }

var (
	beginsWithUp = textRule{
		holds: func(t text) bool { return !hasSQL(t.beforeUp) },
		fix:   "move all its SQL below its up line",
	}
	hasNoMark = textRule{
		holds: func(t text) bool { return !t.hasMark },
		fix:   "save it without a byte order mark",
	}
	hasNoMarkBeforeUp = textRule{
		holds: func(t text) bool { return !t.hasMark || t.beforeUp != "" },
		fix:   hasNoMark.fix,
	}
	endsItsBlocks = textRule{
		holds: func(t text) bool {
			return len(blockBegin.FindAllString(t.fromUp, -1)) == len(blockEnd.FindAllString(t.fromUp, -1))
		},
		fix: "give each StatementBegin one StatementEnd",
	}
	hasKnownAnnotations = textRule{
		holds: func(t text) bool {
			isUnknown := func(line string) bool { return !gooseAnnotation.MatchString(line) }
			return !slices.ContainsFunc(gooseComment.FindAllString(t.beforeUp+t.fromUp, -1), isUnknown)
		},
		fix: "write +goose only in annotations that goose knows, and do not indent them",
	}
	mixesNoStatements = textRule{
		holds: func(t text) bool {
			alone, others := countStatements(t.upSection)
			return t.hasSettings || alone == 0 || others == 0
		},
		fix: "give each statement that cannot run in a transaction a file of its own",
	}
	hasDownAfterUp = textRule{
		holds: func(t text) bool { return dbmateDown.MatchString(t.fromUp) },
		fix:   `end its up section with the line "-- migrate:down"`,
	}
	endsWithSemicolon = textRule{
		holds: func(t text) bool { return !hasSQL(t.upSection) || statementEnd.MatchString(t.upSection) },
		fix:   "end its last statement with a semicolon",
	}
)
