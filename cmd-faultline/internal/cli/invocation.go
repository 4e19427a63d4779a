package cli

import (
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
)

// invocationOf returns how the test of an artifact was run. Older artifacts have only a shell command, and no
// other file reads that text. The result has no arguments if the command runs no test.
func invocationOf(r artifact.Replay) *artifact.Invocation {
	if r.Invocation != nil {
		return r.Invocation
	}
	in := &artifact.Invocation{Dir: recordedDir(r)}
	words := shellWords(r.Command)
	for i, word := range words {
		if begins(words[i:], "go", "test") || begins(words[i:], "faultline", "test") {
			in.Args = words[i:]
			break
		}
		if strings.Contains(word, "=") {
			in.Env = append(in.Env, word)
		}
	}
	return in
}

func begins(words []string, first ...string) bool {
	return len(words) >= len(first) && slices.Equal(words[:len(first)], first)
}

// recordedDir returns the directory that a replay command is run in, or goes
// to first; empty if it is not known.
func recordedDir(r artifact.Replay) string {
	rest, ok := strings.CutPrefix(r.Command, "cd ")
	if r.Dir != "" || !ok {
		return r.Dir
	}
	if !strings.HasPrefix(rest, "'") {
		dir, _, found := strings.Cut(rest, " && ")
		if !found || strings.ContainsAny(dir, " '\"\\$`") {
			return ""
		}
		return dir
	}
	// In single quotes only a single quote is special: it is written '\''.
	dir, _, found := strings.Cut(rest[1:], "' && ")
	dir = strings.ReplaceAll(dir, `'\''`, "\x00")
	if !found || strings.Contains(dir, "'") {
		return ""
	}
	return strings.ReplaceAll(dir, "\x00", "'")
}

// shellWords splits a command into its words, as a shell does with what [human.ShellQuote] has
// quoted.
func shellWords(command string) []string {
	var words []string
	var word strings.Builder
	quoted, escaped := false, false
	for _, r := range command + " " {
		switch {
		case escaped:
			escaped = false
			word.WriteRune(r)
		case r == '\'':
			quoted = !quoted
		case quoted:
			word.WriteRune(r)
		case r == '\\':
			escaped = true
		case r != ' ':
			word.WriteRune(r)
		case word.Len() > 0:
			words = append(words, word.String())
			word.Reset()
		}
	}
	return words
}
