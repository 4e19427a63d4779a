package suite

import (
	"path"
	"regexp"
	"strings"

	"github.com/hmdsefi/faultline/internal/testoutput"
)

// searchText collects what a search has logged and printed, as the log of one test. Seeds are subtests in the
// process of the search, but they are not among the user's tests.
type searchText struct {
	strings.Builder
	indent int // of the lines that continue the last entry of the log
}

// ownEntry matches the start of a log entry of faultline itself. Its file and line say nothing to the user.
var ownEntry = regexp.MustCompile(`^( +)\S+\.(?:go|s):\d+: (faultline: )`)

func (s *searchText) take(l testoutput.Line) {
	switch l.Kind {
	case testoutput.Start, testoutput.Result:
		if strings.HasPrefix(path.Base(l.Test), "pin=") { // the user has named it
			s.WriteString(strings.TrimLeft(l.Text, " "))
		}
	case testoutput.Text:
		s.takeText(l.Text)
	default:
	}
}

func (s *searchText) takeText(text string) {
	if m := ownEntry.FindStringSubmatchIndex(text); m != nil {
		s.indent = m[3] + len(testoutput.Indent)
		s.WriteString(text[m[4]:])
		return
	}
	spaces := len(text) - len(strings.TrimLeft(text, " "))
	if spaces < s.indent {
		s.indent = 0
	}
	s.WriteString(text[min(spaces, max(s.indent, len(testoutput.Indent))):])
}
