package deployment

import (
	"os"
	"regexp"
	"strings"
)

// text is the content of a migration file, in the parts that the rules of the tools look at.
type text struct {
	beforeUp, fromUp string // the whole file, split before its up line
	upSection        string
}

// textOf reads a file. The parts around its up line are empty if it lacks that line.
func (t *tool) textOf(m migration) text {
	data, _ := os.ReadFile(m.Source) // it has been read before
	whole := strings.TrimPrefix(string(data), "\ufeff")
	parts := text{upSection: m.SQL}
	if up := t.signInText.FindStringIndex(whole); up != nil {
		parts.beforeUp, parts.fromUp = whole[:up[0]], whole[up[0]:]
	}
	return parts
}

// textRule is something that a tool demands of each file.
type textRule struct {
	holds func(text) bool
	fix   string
}

var (
	lineComment = regexp.MustCompile(`--.*`)
	dbmateDown  = regexp.MustCompile(`(?m)^--\s*migrate:down`)
	// statementEnd matches a semicolon or the marker StatementEnd, after which only comments follow.
	statementEnd = regexp.MustCompile(`(?i)(;|StatementEnd)(\s|--.*)*\z`)
)

func hasSQL(part string) bool { return strings.TrimSpace(lineComment.ReplaceAllString(part, "")) != "" }

var (
	beginsWithUp = textRule{
		holds: func(t text) bool { return !hasSQL(t.beforeUp) },
		fix:   "move all its SQL below its up line",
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
