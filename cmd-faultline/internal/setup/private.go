package setup

import (
	"fmt"
	"io/fs"
	"maps"
	"math/rand/v2"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// The test is meant to be committed, so it must not have a value that only the user's machine knows.

// hasGit reports whether a directory is in a git repository.
func (m *module) hasGit(dir string) bool {
	_, err := m.run(dir, "git", "rev-parse", "--git-dir")
	return err == nil
}

// ignored reports whether git ignores a path.
func (m *module) ignored(name string) bool {
	_, err := m.run(m.root, "git", "check-ignore", "--quiet", "--", name)
	return err == nil
}

// isPrivate reports whether a file is outside the repository or ignored by git. A symbolic link is private
// if its target is.
func (m *module) isPrivate(name string) bool {
	if target, err := filepath.EvalSymlinks(name); err == nil {
		if top, err := filepath.EvalSymlinks(m.top); err == nil {
			name = filepath.Join(m.top, relative(top, target))
		}
	}
	return !filepath.IsLocal(relative(m.top, name)) || m.ignored(name)
}

// grep searches the files of the repository that git does not ignore for fixed strings.
func (m *module) grep(patterns []string, flags ...string) []string {
	patterns = slices.DeleteFunc(slices.Clone(patterns), func(p string) bool { return p == "" })
	if len(patterns) == 0 {
		return nil
	}
	args := slices.Concat([]string{"grep", "--untracked", "--no-color", "--no-line-number", "--no-column", "-I", "-h", "-F", "-f", "-"}, flags, []string{"--", ":/"})
	cmd := exec.CommandContext(m.ctx, "git", args...)
	cmd.Dir, cmd.Stdin = m.root, strings.NewReader(strings.Join(patterns, "\n"))
	out, _ := cmd.Output() // without a match, or after an error, everything counts as private
	return strings.Split(string(out), "\n")
}

// mayWrite reports whether the test may have texts that a program has sent. They could come from a file that git ignores.
func (m *module) mayWrite(texts ...string) bool {
	return !m.copiesPrivateFiles() || !slices.ContainsFunc(texts, func(text string) bool {
		return text != "" && !slices.Contains(m.grep([]string{text}, "-o", "-w"), text)
	})
}

// copiesPrivateFiles reports whether a command gets a private file, also within a directory.
func (m *module) copiesPrivateFiles() bool {
	return slices.ContainsFunc(m.Commands, func(c *command) bool {
		return slices.ContainsFunc(c.Files, func(f file) bool { return f.From != "" && m.hasPrivate(filepath.Join(m.testDir, f.From)) })
	})
}

// hasPrivate reports whether a file or directory is private, or has a private file below it.
func (m *module) hasPrivate(name string) bool {
	ignored, _ := m.run(m.root, "git", "ls-files", "--others", "--ignored", "--exclude-standard", "--directory", "--", name)
	found := ignored != "" || m.isPrivate(name)
	_ = filepath.WalkDir(name, func(below string, entry fs.DirEntry, err error) error { // what cannot be read is not copied
		found = found || err == nil && entry.Type()&fs.ModeSymlink != 0 && m.isPrivate(below)
		return nil
	})
	return found
}

// isTracked reports whether git tracks a file.
func (m *module) isTracked(name string) bool {
	_, err := m.run(m.root, "git", "ls-files", "--error-unmatch", "--", name)
	return err == nil
}

// variable is a variable with its value.
type variable struct{ name, value string }

// disguise replaces private values with made-up values of the same shape. It works word by word, and gives a
// word the same replacement everywhere. So a password agrees with the URL that contains it.
type disguise struct {
	shared  map[variable]bool // a file of the repository has them
	public  map[string]bool   // words that a file of the repository has
	texts   []string          // that the compose file spells out
	madeUp  map[string]string // by private word
	random  *rand.Rand        // a replacement says nothing about the word, except for its shape
	changed map[string]bool   // by variable: whether its private value was changed
}

var (
	word       = regexp.MustCompile(`%[0-9A-Fa-f]{2}|[\pL\pN]+`) // an escape in a URL is punctuation
	secretName = regexp.MustCompile(`(?i)(pass(word|wd|phrase)?|pwd|secret|token|key|salt|pepper|credential)s?$`)
	// password finds the password in a URL or a connection string.
	password = regexp.MustCompile(`(?i)^(?:\w[\w+]*://[^:/@]*|[\w.-]+):([^/].*)@|\b(?:password|pwd)=([^\s&;]+)`)
	quantity = regexp.MustCompile(`^(\d+)(ms|[smhd]|[kKMG]i?B?)$`)
)

// commonWords must stay for a setting to work, and tell nothing about the user.
var commonWords = strings.Fields(`true false TRUE FALSE yes no on off 0 1 127 localhost http https tcp postgres postgresql redis nats smtp
	sslmode disable debug info warn error development production 25 80 1025 4222 5432 6379 8080 9000 9092`)

func newDisguise() *disguise {
	return &disguise{
		shared:  map[variable]bool{},
		public:  map[string]bool{},
		madeUp:  map[string]string{},
		random:  rand.New(rand.NewPCG(1, 2)),
		changed: map[string]bool{},
	}
}

// learn finds out which of these variables, and which of their words, the repository has anyway.
func (d *disguise) learn(m *module, variables []variable) {
	var names, words []string
	for _, v := range variables {
		names, words = append(names, v.name), append(words, word.FindAllString(v.value, -1)...)
	}
	lines := m.grep(names)
	for _, v := range variables {
		d.shared[v] = v.value == "" || slices.ContainsFunc(lines, func(line string) bool {
			_, after, hasName := strings.Cut(line, v.name)
			return hasName && hasWords(after, v.value)
		})
		if d.shared[v] {
			d.texts = append(d.texts, v.value)
		}
	}
	for _, w := range slices.Concat(commonWords, m.grep(words, "-o", "-w")) {
		d.public[w] = true
	}
}

// hasWords reports whether a text has a part that does not begin or end inside one of its words.
func hasWords(text, part string) bool {
	found, _ := regexp.MatchString(`(^|[^\pL\pN])`+regexp.QuoteMeta(part)+`($|[^\pL\pN])`, text) // a part that is not UTF-8 is not found
	return found
}

// value returns the value that the test gets for a variable.
func (d *disguise) value(name, value string) string {
	if d.shared[variable{name, value}] {
		return value
	}
	result := d.hide(value, false)
	if at := password.FindStringSubmatchIndex(value); at != nil {
		from, to := max(at[2], at[4]), max(at[3], at[5])
		result = d.hide(value[:from], false) + d.secret(value[from:to]) + d.hide(value[to:], false)
	} else if secretName.MatchString(name) {
		result = d.secret(value)
	}
	d.changed[name] = d.changed[name] || result != value
	return result
}

// secret replaces all words of a text, because a password may consist of common words. A text that the
// compose file spells out must stay, or the services would disagree.
func (d *disguise) secret(text string) string {
	if slices.ContainsFunc(d.texts, func(public string) bool { return hasWords(public, text) }) {
		return text
	}
	return d.hide(text, true)
}

// hide replaces the private words of a text, or all of them.
func (d *disguise) hide(text string, all bool) string {
	return word.ReplaceAllStringFunc(text, func(w string) string {
		switch {
		case w[0] == '%', d.madeUp[w] == w, d.public[w] && !all:
			return w
		case d.madeUp[w] == "":
			replacement := d.like(w)
			d.madeUp[w], d.madeUp[replacement] = replacement, replacement
		}
		return d.madeUp[w]
	})
}

// like makes up a word of the same length, with digits for digits and letters for letters. A hexadecimal
// number stays one, and a quantity keeps its unit.
func (d *disguise) like(w string) string {
	if match := quantity.FindStringSubmatch(w); match != nil {
		return d.like(match[1]) + match[2]
	}
	made := []byte(w)
	for string(made) == w {
		for i, c := range []byte(w) {
			switch {
			case '0' <= c && c <= '9':
				made[i] = byte('1' + d.random.IntN(5)) // five such digits are a valid port
			case 'A' <= c && c <= 'Z':
				made[i] = byte('A' + d.random.IntN(6))
			default:
				made[i] = byte('a' + d.random.IntN(6))
			}
		}
	}
	return string(made)
}

// invent makes up the value of a secret that has none. Its 32 bytes also suit a key.
func (d *disguise) invent(name string) string {
	key := "secret " + name // no word has a space
	if d.madeUp[key] == "" {
		d.madeUp[key] = fmt.Sprintf("%016x%016x", d.random.Uint64(), d.random.Uint64())
	}
	return d.madeUp[key]
}

// report says which values are made up.
func (d *disguise) report(m *module) {
	names := map[bool][]string{}
	for _, name := range slices.Sorted(maps.Keys(d.changed)) {
		names[d.changed[name]] = append(names[d.changed[name]], name)
	}
	if names[true] != nil {
		m.note("made up values for %s, because the real values are in files that git ignores and may be secrets", strings.Join(names[true], ", "))
	}
	if names[false] != nil {
		m.note("kept the values of %s from files that git ignores, because they consist of words that the repository has", strings.Join(names[false], ", "))
	}
}
