package sqltext

import (
	"regexp"
	"strconv"
	"strings"
)

// TokenKind says what a [Token] is.
type TokenKind int

// These are the kinds of tokens.
const (
	Code TokenKind = iota // one byte outside of quotes and comments
	Comment
	String // in single or double quotes
	Name   // in backticks
	// Marker begins or ends a comment whose content the server runs, such as /*!50003 … */.
	Marker
)

// Token is a piece of a text in the dialect of MySQL.
type Token struct {
	Kind TokenKind
	Text string
}

// MySQLScanner divides a text in the dialect of MySQL into tokens.
type MySQLScanner struct {
	// Rest is the text that has not been scanned.
	Rest string
	// NoBackslashEscapes is the SQL mode of that name.
	NoBackslashEscapes bool

	isMarked bool
}

// Next removes the next token from a text that is not empty. An unclosed token takes all the rest.
func (s *MySQLScanner) Next() Token {
	kind, length := s.measure()
	token := Token{kind, s.Rest[:length]}
	s.Rest = s.Rest[length:]
	if kind == Marker {
		s.isMarked = token.Text != "*/"
	}
	return token
}

func (s *MySQLScanner) measure() (kind TokenKind, length int) {
	text := s.Rest
	switch {
	case text[0] == '\'', text[0] == '"':
		return String, quotedLength(text, !s.NoBackslashEscapes)
	case text[0] == '`':
		return Name, quotedLength(text, false)
	case text[0] == '#', strings.HasPrefix(text, "--") && (len(text) == 2 || text[2] <= ' '):
		line, _, _ := strings.Cut(text, "\n")
		return Comment, len(line)
	case strings.HasPrefix(text, "/*!"), strings.HasPrefix(text, "/*M!"):
		_, rest, _ := strings.Cut(text, "!")
		return Marker, len(text) - len(strings.TrimLeft(rest, "0123456789"))
	case strings.HasPrefix(text, "/*"):
		_, rest, _ := strings.Cut(text[2:], "*/")
		return Comment, len(text) - len(rest)
	case s.isMarked && strings.HasPrefix(text, "*/"):
		return Marker, 2
	}
	return Code, 1
}

// quotedLength returns the length of the quoted string or name with which a text begins.
func quotedLength(text string, hasEscapes bool) int {
	quote := text[0]
	for i := 1; i < len(text); i++ {
		isDoubled := text[i] == quote && i+1 < len(text) && text[i+1] == quote
		if isDoubled || hasEscapes && text[i] == '\\' {
			i++
		} else if text[i] == quote {
			return i + 1
		}
	}
	return len(text)
}

// RewriteMySQL replaces each token of a text in the dialect of MySQL.
func RewriteMySQL(sql string, replace func(Token) string) string {
	var b strings.Builder
	for s := (MySQLScanner{Rest: sql}); s.Rest != ""; {
		b.WriteString(replace(s.Next()))
	}
	return b.String()
}

// BareMySQL returns the statements of a text in upper case, with single spaces and without comments.
// Each string and each quoted name becomes an empty string, unless the name needs no quotes.
// The body of a routine is divided at its semicolons too.
func BareMySQL(sql string) (statements []string) {
	bare := RewriteMySQL(sql, func(t Token) string {
		switch {
		case t.Kind == Code, t.Kind == Name && plainName.MatchString(t.Text):
			return t.Text
		case t.Kind == String, t.Kind == Name:
			return "''"
		}
		return " "
	})
	for statement := range strings.SplitSeq(strings.ToUpper(bare), ";") {
		statements = append(statements, singleLine(statement))
	}
	return statements
}

var plainName = regexp.MustCompile("^`\\w+`$")

// OfMySQL is [New] for the quotes, the comments and the parameters of MySQL.
func OfMySQL(sql string, values []string) Statement {
	count := 0
	sql = RewriteMySQL(sql, func(t Token) string {
		switch {
		case t.Kind == Comment, t.Kind == Marker:
			return " "
		case t.Kind == Name:
			return strings.Trim(t.Text, "`")
		case t.Kind == String && len(t.Text) >= 2:
			return standardString(t.Text)
		case t.Text == "?" && count < len(values):
			count++
			return "$" + strconv.Itoa(count)
		}
		return t.Text
	})
	return Statement{singleLine(sql), values}
}

// standardString returns a string of MySQL with the quotes of standard SQL.
func standardString(quoted string) string {
	quote, text := quoted[0], []byte(nil)
	for i := 1; i < len(quoted)-1; i++ {
		c, next := quoted[i], quoted[i+1]
		if c == quote || c == '\\' && strings.IndexByte(`'"\`, next) >= 0 {
			i++
		}
		text = append(text, quoted[i])
	}
	return "'" + strings.ReplaceAll(string(text), "'", "''") + "'"
}
