package cli

import (
	"fmt"
	"io"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/human"
)

// GitHub Actions takes some lines of a job's output as commands. See its documentation of workflow commands.

var (
	escapeMessage  = strings.NewReplacer("%", "%25", "\r", "%0D", "\n", "%0A").Replace
	escapeProperty = strings.NewReplacer("%", "%25", "\r", "%0D", "\n", "%0A", ":", "%3A", ",", "%2C").Replace
)

// writeAnnotations marks the failing line of each cause. root is the directory of the repository.
func writeAnnotations(w io.Writer, causes []*cause, root string) {
	for _, c := range causes {
		place := ""
		if file, err := filepath.Rel(root, c.File); err == nil && filepath.IsLocal(file) && c.File != "" {
			place = fmt.Sprintf("file=%s,line=%d,", escapeProperty(filepath.ToSlash(file)), c.Line)
		}
		title := artifact.Visible(fmt.Sprintf("%s in %s", c.Class, human.List(c.tests, 4)))
		fmt.Fprintf(w, "::error %stitle=%s::%s\n", place, escapeProperty(title), escapeMessage(artifact.Visible(c.Headline)))
	}
}

// commandStart matches the start of a line that is a command. A carriage return ends a line too.
var commandStart = regexp.MustCompile(`(?m)((?:^|\r)[\s\v\x{85}\pZ]*)::`)

// withoutCommands keeps what tests print from being taken as commands. Each write must begin a line.
type withoutCommands struct {
	to   io.Writer
	json bool // the lines must keep their meaning as JSON
}

func (w withoutCommands) Write(b []byte) (int, error) {
	bracket := `\[`
	if w.json {
		bracket = `\u005b`
	}
	text := commandStart.ReplaceAllString(string(b), `$1\::`)
	text = strings.ReplaceAll(text, "##[", "##"+bracket) // the older syntax counts anywhere in a line
	_, err := io.WriteString(w.to, text)
	return len(b), err
}
