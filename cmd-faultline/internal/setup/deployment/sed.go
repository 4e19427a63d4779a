package deployment

import (
	"regexp"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/cmd-faultline/internal/setup/repo"
)

// substitution is an edit that sed -i makes in a file. Dockerfiles adapt configuration files in that way.
type substitution struct{ pattern, replacement string }

func applyEdits(text string, edits []substitution) string {
	for _, e := range edits {
		text = regexp.MustCompile(e.pattern).ReplaceAllLiteralString(text, e.replacement)
	}
	return text
}

// sed makes a dry run of sed -i with plain substitutions. It reports whether it has understood the call.
func (sh *shell) sed(c call) bool {
	var scripts, files []string
	inPlace, extended := false, false
	for i, arg := range c.args[1:] {
		switch {
		case arg == "-i", arg == "--in-place":
			inPlace = true
		case arg == "-E", arg == "-r":
			extended = true
		case arg == "-e":
		case repo.IsFlag(arg):
			return false
		case c.args[i] == "-e" || scripts == nil:
			scripts = append(scripts, arg)
		default:
			files = append(files, InDir(c.dir, arg))
		}
	}
	var edited layers
	for _, name := range files {
		l, _ := sh.find(name)
		text, err := sh.read(name)
		if err != nil {
			return false
		}
		for _, script := range scripts {
			e, ok := parseSubstitution(script, extended, text)
			if !ok {
				return false
			}
			text, l.edits = applyEdits(text, []substitution{e}), append(slices.Clone(l.edits), e)
		}
		edited = append(edited, l)
	}
	if inPlace {
		sh.add(edited...)
	}
	return inPlace
}

// basicOperator matches what basic regular expressions write with a backslash and Go without, and vice versa.
var basicOperator = regexp.MustCompile(`\\.|[+?(){}|]`)

// parseSubstitution translates s/PATTERN/REPLACEMENT/. It reports whether the edit does to a text what sed does.
func parseSubstitution(script string, extended bool, text string) (e substitution, ok bool) {
	if len(script) < 2 || script[0] != 's' {
		return e, false
	}
	const escaped = "\x00" // stands for a delimiter after a backslash
	delimiter := script[1:2]
	parts := strings.Split(strings.ReplaceAll(script[2:], `\`+delimiter, escaped), delimiter)
	if len(parts) != 3 || parts[2] != "" && parts[2] != "g" || strings.ContainsAny(parts[1], `\&`) {
		return e, false
	}
	if !extended {
		parts[0] = basicOperator.ReplaceAllStringFunc(parts[0], func(s string) string {
			switch {
			case len(s) == 1:
				return `\` + s
			case strings.ContainsAny(s, "+?(){}|"):
				return s[1:]
			}
			return s
		})
	}
	e.pattern = strings.ReplaceAll(parts[0], escaped, regexp.QuoteMeta(delimiter))
	e.replacement = strings.ReplaceAll(parts[1], escaped, delimiter)
	if strings.ContainsAny(e.pattern, "^$") {
		e.pattern = "(?m)" + e.pattern
	}
	pattern, err := regexp.Compile(e.pattern)
	if err != nil {
		return e, false
	}
	var lines []string // sed sees one line at a time
	for line := range strings.SplitSeq(text, "\n") {
		if parts[2] != "g" && len(pattern.FindAllString(line, 2)) > 1 {
			return e, false
		}
		lines = append(lines, pattern.ReplaceAllLiteralString(line, e.replacement))
	}
	return e, strings.Join(lines, "\n") == applyEdits(text, []substitution{e})
}
