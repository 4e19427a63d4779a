package sqltext

import (
	"strings"
	"unicode"
	"unicode/utf8"
)

// Dialect says which quotes and comments a [Scanner] knows.
type Dialect int

// These are the dialects.
const (
	// Basic has only what all servers share: strings in single quotes, and comments. [New] and [Bare]
	// use it. Pins depend on their results, so it must not learn more.
	Basic Dialect = iota
	// PostgreSQL adds quoted names, escape strings, dollar quotes, nested comments and the commands of psql.
	PostgreSQL
	// MySQL has backslash escapes, backticks and its own comments. An unclosed token takes all the rest.
	MySQL
	// SQLite adds parameters, names in double quotes, and single words in backticks.
	SQLite
)

// TokenKind says what a [Token] is.
type TokenKind int

// These are the kinds of tokens.
const (
	Code TokenKind = iota // one byte that belongs to no other token
	Comment
	String
	Name      // a name in quotes
	Word      // in PostgreSQL, a keyword or a name without quotes
	Command   // in PostgreSQL, a command of psql with the rest of its line
	Marker    // in MySQL, the start or the end of a comment whose content the server runs, such as /*!50003 … */
	Parameter // in SQLite, a parameter such as ?, ?2 or :id
)

// Token is a piece of SQL.
type Token struct {
	Kind TokenKind
	Text string
}

// Scanner divides SQL into tokens.
type Scanner struct {
	Dialect Dialect
	// Rest is the text that has not been scanned.
	Rest string
	// NoBackslashEscapes is MySQL's SQL mode of that name.
	NoBackslashEscapes bool

	isMarked bool
}

// Next removes the next token from a text that is not empty.
func (s *Scanner) Next() Token {
	kind, length := s.measure()
	if length == 0 {
		kind, length = Code, 1
	}
	token := Token{kind, s.Rest[:length]}
	s.Rest = s.Rest[length:]
	if kind == Marker {
		s.isMarked = token.Text != "*/"
	}
	return token
}

// Rewrite replaces each token of a text.
func Rewrite(dialect Dialect, sql string, replace func(Token) string) string {
	var b strings.Builder
	for s := (Scanner{Dialect: dialect, Rest: sql}); s.Rest != ""; {
		b.WriteString(replace(s.Next()))
	}
	return b.String()
}

// measure returns the kind and the length of the next token. The length is 0 if the next byte is [Code].
func (s *Scanner) measure() (kind TokenKind, length int) {
	switch s.Dialect {
	case PostgreSQL:
		return measurePostgreSQL(s.Rest)
	case MySQL:
		return s.measureMySQL(s.Rest)
	case SQLite:
		return measureSQLite(s.Rest)
	default:
		return measureBasic(s.Rest)
	}
}

func measureBasic(text string) (kind TokenKind, length int) {
	switch {
	case text[0] == '\'':
		length, _ = quotedLength(text, false)
		return String, length
	case strings.HasPrefix(text, "--"):
		return Comment, lineLength(text)
	case strings.HasPrefix(text, "/*") && strings.Contains(text[2:], "*/"):
		return Comment, enclosedLength(text, "/*", "*/")
	}
	return Code, 0
}

func measurePostgreSQL(text string) (kind TokenKind, length int) {
	switch {
	case text[0] == '"':
		length, _ = quotedLength(text, false)
		return Name, length
	case text[0] == '$':
		return String, dollarQuotedLength(text)
	case strings.HasPrefix(text, "/*"):
		return Comment, nestedCommentLength(text)
	case text[0] == '\\' && len(text) > 1 && (text[1] == '!' || 'a' <= text[1] && text[1] <= 'z'):
		return Command, lineLength(text)
	case strings.HasPrefix(text, "E'"), strings.HasPrefix(text, "e'"):
		if length, _ = quotedLength(text[1:], true); length > 0 {
			return String, 1 + length
		}
	}
	if length = wordLength(text, "$"); length > 0 {
		return Word, length
	}
	return measureBasic(text)
}

func (s *Scanner) measureMySQL(text string) (kind TokenKind, length int) {
	switch {
	case text[0] == '\'', text[0] == '"':
		return String, quotedLengthOrRest(text, !s.NoBackslashEscapes)
	case text[0] == '`':
		return Name, quotedLengthOrRest(text, false)
	case text[0] == '#', strings.HasPrefix(text, "--") && (len(text) == 2 || text[2] <= ' '):
		return Comment, lineLength(text)
	case strings.HasPrefix(text, "/*!"), strings.HasPrefix(text, "/*M!"):
		version := strings.IndexByte(text, '!') + 1
		return Marker, version + runLength(text[version:], digits)
	case strings.HasPrefix(text, "/*"):
		return Comment, enclosedLength(text, "/*", "*/")
	case s.isMarked && strings.HasPrefix(text, "*/"):
		return Marker, 2
	}
	return Code, 0
}

func measureSQLite(text string) (kind TokenKind, length int) {
	switch text[0] {
	case '"':
		length, _ = quotedLength(text, false)
		return Name, length
	case '`':
		if length = runLength(text[1:], nameCharacters); length > 0 && strings.HasPrefix(text[1+length:], "`") {
			return Name, length + 2
		}
	case '?':
		return Parameter, 1 + runLength(text[1:], digits)
	case ':', '@', '$':
		if length = runLength(text[1:], nameCharacters); length > 0 {
			return Parameter, 1 + length
		}
	}
	return measureBasic(text)
}

const (
	digits         = "0123456789"
	nameCharacters = digits + "_abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
)

// runLength returns how many bytes at the start of a text are among some characters.
func runLength(text, characters string) int {
	return len(text) - len(strings.TrimLeft(text, characters))
}

func lineLength(text string) int {
	line, _, _ := strings.Cut(text, "\n")
	return len(line)
}

// wordLength returns the length of the word with which a text begins, or 0. After its first character, a word may
// also have digits and the extra characters.
func wordLength(text, extra string) int {
	if first, _ := utf8.DecodeRuneInString(text); first != '_' && !unicode.IsLetter(first) {
		return 0
	}
	rest := strings.TrimLeftFunc(text, func(r rune) bool {
		return unicode.IsLetter(r) || strings.ContainsRune(nameCharacters, r) || strings.ContainsRune(extra, r)
	})
	return len(text) - len(rest)
}

// enclosedLength returns the length of a token from its opening to its closing, or to the end of the text.
func enclosedLength(text, opening, closing string) int {
	_, rest, _ := strings.Cut(text[len(opening):], closing)
	return len(text) - len(rest)
}

// quotedLength returns the length of the quoted string or name with which a text begins. If that is not closed, the
// length ends within its last doubled quote, or is 0.
func quotedLength(text string, hasEscapes bool) (length int, isClosed bool) {
	quote := text[0]
	for i := 1; i < len(text); i++ {
		if hasEscapes && text[i] == '\\' {
			i++
		} else if text[i] == quote {
			length = i + 1
			if length == len(text) || text[length] != quote {
				return length, true
			}
			i++
		}
	}
	return length, false
}

func quotedLengthOrRest(text string, hasEscapes bool) int {
	if length, isClosed := quotedLength(text, hasEscapes); isClosed {
		return length
	}
	return len(text)
}

// dollarQuotedLength returns the length of a string such as $tag$…$tag$, or 0 if the text begins with no such tag.
func dollarQuotedLength(text string) int {
	end := 1 + wordLength(text[1:], "")
	if !strings.HasPrefix(text[end:], "$") {
		return 0
	}
	tag := text[:end+1]
	return enclosedLength(text, tag, tag)
}

// nestedCommentLength returns the length of a block comment that can hold other block comments.
func nestedCommentLength(text string) int {
	depth := 0
	for i := 0; i+1 < len(text); i++ {
		switch text[i : i+2] {
		case "/*":
			depth++
			i++
		case "*/":
			depth--
			i++
		}
		if depth == 0 {
			return i + 1
		}
	}
	return len(text)
}
