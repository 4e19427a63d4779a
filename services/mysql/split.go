package mysql

import (
	"regexp"
	"strings"

	"github.com/hmdsefi/faultline/internal/sqltext"
)

// splitter divides a script into statements, as the mysql client does.
type splitter struct {
	sqltext.Scanner
	script    string
	delimiter string
}

func newSplitter(script string) *splitter {
	rest := strings.TrimPrefix(script, "\ufeff")
	return &splitter{Scanner: sqltext.Scanner{Dialect: sqltext.MySQL, Rest: rest}, script: script, delimiter: ";"}
}

var delimiterCommand = regexp.MustCompile(`^(?i:DELIMITER)[ \t]+['"]?([^\s'"]+).*`)

func (s *splitter) offset() int { return len(s.script) - len(s.Rest) }

// next returns where the next statement begins and ends, without its delimiter and the comments before it.
func (s *splitter) next() (begin, end int, ok bool) {
	for s.Rest != "" {
		at := s.offset()
		if s.readDelimiter() {
			if ok {
				return begin, at, true
			}
			continue
		}
		if !ok && strings.HasPrefix(s.Rest, "--") { // between statements, this comment needs no space
			_, s.Rest, _ = strings.Cut(s.Rest, "\n")
			continue
		}
		if !ok && s.readDelimiterCommand() {
			continue
		}
		if !ok && s.readUseCommand() {
			return at, s.offset(), true
		}
		if token := s.Next(); !ok && !isBlank(token) {
			begin, ok = at, true
		}
	}
	return begin, len(s.script), ok
}

func (s *splitter) readDelimiter() (found bool) {
	for _, delimiter := range []string{s.delimiter, `\g`, `\G`} {
		if s.Rest, found = strings.CutPrefix(s.Rest, delimiter); found {
			break
		}
	}
	return found
}

var useCommand = regexp.MustCompile("^(?i:USE)[ \t]+(`[^`]+`|\\w+)[ \t\r]*\n")

// readUseCommand reads a line with USE, which needs no delimiter.
func (s *splitter) readUseCommand() bool {
	command := useCommand.FindString(s.Rest)
	s.Rest = s.Rest[len(command):]
	return command != ""
}

func (s *splitter) readDelimiterCommand() bool {
	command := delimiterCommand.FindStringSubmatch(s.Rest)
	if command != nil {
		s.delimiter, s.Rest = command[1], s.Rest[len(command[0]):]
	}
	return command != nil
}

// isBlank reports whether a token means nothing. An unclosed comment would hide the rest of the script,
// so the server must see it and refuse it.
func isBlank(t sqltext.Token) bool {
	isUnclosed := strings.HasPrefix(t.Text, "/*") && !strings.HasSuffix(t.Text, "*/")
	return t.Kind == sqltext.Comment && !isUnclosed || strings.TrimSpace(t.Text) == ""
}
