package mysql

import (
	"regexp"
	"strings"

	"github.com/hmdsefi/faultline/internal/runner/sqlnode"
	"github.com/hmdsefi/faultline/internal/sqltext"
)

// splitter divides a script into statements, as the mysql client does.
type splitter struct {
	sqltext.Scanner
	script    string
	delimiter string
	isServer  bool // it knows no commands of the client, and no other delimiter
}

func newSplitter(script string) *splitter {
	return &splitter{Scanner: sqltext.Scanner{Dialect: sqltext.MySQL, Rest: script}, script: script, delimiter: ";"}
}

// splittersOf returns a splitter for each query that the script's tool sends, or else one for the whole script.
func splittersOf(script sqlnode.Script) (all []*splitter) {
	if script.Tool == nil {
		return []*splitter{newSplitter(script.SQL)}
	}
	for _, q := range script.Tool.Queries {
		s := newSplitter(script.SQL[:q.End])
		s.Rest, s.isServer = script.SQL[q.Begin:q.End], true
		all = append(all, s)
	}
	return all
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
		if !ok && !s.isServer && s.readDelimiterCommand() {
			continue
		}
		if !ok && !s.isServer && s.readUseCommand() {
			return at, s.offset(), true
		}
		if token := s.Next(); !ok && !isBlank(token) {
			begin, ok = at, true
		}
	}
	return begin, len(s.script), ok
}

func (s *splitter) readDelimiter() (found bool) {
	if s.isServer {
		s.Rest, found = strings.CutPrefix(s.Rest, s.delimiter)
		return found
	}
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
