package cli

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/human"
)

// buildSettings are the settings of a go test that change what is in the test.
type buildSettings struct {
	work  string   // GOWORK; empty if it is not set
	flags []string // such as -race
}

// origin says where the settings of a recorded go test are used again.
type origin struct {
	artifact string // directory of the artifact that has recorded them
	pkg      string // directory of the package
	within   bool   // only what belongs to the package counts
}

var tagList = regexp.MustCompile(`^[\p{L}\p{N}_.,]+$`)

// settings returns those of a recorded go test that work here: the files that they name must
// exist. No other text of the command can be among them.
func (o origin) settings(command string) buildSettings {
	s := buildSettings{work: os.Getenv("GOWORK")}
	words := shellWords(command)
	for i, word := range words {
		if work, found := strings.CutPrefix(word, "GOWORK="); found && (work == "off" || o.has(work)) {
			s.work = work
		}
		if word != "go" || i+1 == len(words) || words[i+1] != "test" {
			continue
		}
		for _, flag := range words[i+2:] {
			if !strings.HasPrefix(flag, "-") || strings.HasPrefix(flag, "-count") {
				break
			}
			name, value, _ := strings.Cut(strings.TrimLeft(flag, "-"), "=")
			if o.keeps(name, value) {
				s.flags = append(s.flags, flag)
			}
		}
		break
	}
	return s
}

// keeps reports whether a flag matters to what is in the test, and works here.
func (o origin) keeps(name, value string) bool {
	switch name {
	case "race":
		return value == ""
	case "tags":
		return tagList.MatchString(value)
	case "mod":
		return value == "mod" || value == "readonly" || value == "vendor" && o.isVendored()
	case "modfile", "overlay":
		return o.has(value)
	}
	return false
}

// has reports whether a file exists and may decide what is built. One that came with the artifact
// may not, because it can name any code.
func (o origin) has(file string) bool {
	if !filepath.IsAbs(file) {
		file = filepath.Join(o.pkg, file)
	}
	info, err := os.Stat(file)
	if err != nil || !info.Mode().IsRegular() {
		return false
	}
	if _, err := inside(o.artifact, file); err == nil {
		return false
	}
	if !o.within {
		return true
	}
	_, err = inside(filepath.Dir(file), o.pkg) // where the go command looks for such files, too
	return err == nil
}

// isVendored reports whether the package, or a directory above it, has a vendor directory.
func (o origin) isVendored() bool {
	for dir := o.pkg; ; dir = filepath.Dir(dir) {
		if isDir(filepath.Join(dir, "vendor")) {
			return true
		}
		if dir == filepath.Dir(dir) {
			return false
		}
	}
}

// environment adds the settings to that of a go command.
func (s buildSettings) environment(env []string) []string {
	if s.work == "" {
		return env
	}
	return append(slices.Clip(env), "GOWORK="+s.work)
}

// command writes a go test with the settings for a shell. variable is set for it, and args follow
// the flags.
func (s buildSettings) command(variable, value string, args ...string) string {
	text := variable + "=" + human.ShellQuote(value) + " go test"
	if s.work != "" {
		text = "GOWORK=" + human.ShellQuote(s.work) + " " + text
	}
	for _, arg := range slices.Concat(s.flags, args) {
		text += " " + human.ShellQuote(arg)
	}
	return text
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
