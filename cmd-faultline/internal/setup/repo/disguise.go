package repo

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"sync"
)

// Variable is a variable with its value.
type Variable struct{ Name, Value string }

// Disguise replaces private values with made-up values of the same shape. It works word by word, and gives a
// word the same replacement everywhere. So a password agrees with the URL that contains it.
type Disguise struct {
	shared  map[Variable]bool // a file of the repository has them
	public  map[string]bool   // words that a file of the repository has
	texts   []string          // that the compose file spells out
	private []string          // texts of private files that dry runs see as they are
	madeUp  map[string]string // by private word
	random  *rand.Rand        // a replacement says nothing about the word, except for its shape
	changed map[string]bool   // by variable: whether its private value was changed

	publicFiles sync.Map   // paths of the deployment's public files that have been read
	quoting     sync.Mutex // a dry run quotes commands from several goroutines
}

var (
	word    = regexp.MustCompile(`%[0-9A-Fa-f]{2}|[\pL\pN]+`) // an escape in a URL is punctuation
	gitWord = regexp.MustCompile(`[\pL\pN_]+`)                // git grep does not end a word at an underscore
	// SecretName matches the name of a setting whose value is a secret.
	SecretName = regexp.MustCompile(`(?i)(pass(word|wd|phrase)?|pwd|secret|token|key|salt|pepper|credential)s?$`)
	// password finds the password in a URL or a connection string.
	password = regexp.MustCompile(`(?i)^(?:\w[\w+]*://[^:/@]*|[\w.-]+):([^/].*)@|\b(?:password|pwd)=([^\s&;]+)`)
	quantity = regexp.MustCompile(`^(\d+)(ms|[smhd]|[kKMG]i?B?)$`)
)

// commonWords must stay for a setting to work, and tell nothing about the user.
var commonWords = strings.Fields(`true false TRUE FALSE yes no on off 0 1 127 localhost http https tcp postgres postgresql redis nats smtp
	sslmode disable debug info warn error development production 25 80 1025 4222 5432 6379 8080 9000 9092
	mysql mariadb 3306 charset utf8 utf8mb4 parseTime multiStatements loc Local UTC True
	HOSTNAME app data etc go lib opt root run secrets src srv tmp usr var`)

func newDisguise() *Disguise {
	return &Disguise{
		shared:  map[Variable]bool{},
		public:  map[string]bool{},
		madeUp:  map[string]string{},
		random:  rand.New(rand.NewPCG(1, 2)),
		changed: map[string]bool{},
	}
}

// Learn finds out which of these variables, and which of their words, the repository has anyway.
func (d *Disguise) Learn(m *Module, variables []Variable) {
	var names, words []string
	for _, v := range variables {
		names, words = append(names, v.Name), append(words, word.FindAllString(v.Value, -1)...)
		words = append(words, gitWord.FindAllString(v.Value, -1)...)
	}
	lines := m.Grep(names)
	for _, v := range variables {
		d.shared[v] = v.Value == "" || slices.ContainsFunc(lines, func(line string) bool {
			_, after, hasName := strings.Cut(line, v.Name)
			return hasName && HasWords(after, v.Value)
		})
		if d.shared[v] {
			d.texts = append(d.texts, v.Value)
		}
	}
	d.Allow(commonWords)
	d.Allow(m.Grep(words, "-o", "-w"))
}

// AddPublic notes a text that a public file spells out.
func (d *Disguise) AddPublic(text string) { d.texts = append(d.texts, text) }

// AddPrivate notes a text of a private file.
func (d *Disguise) AddPrivate(text string) { d.private = append(d.private, text) }

// Allow makes the words of texts public.
func (d *Disguise) Allow(texts []string) {
	for _, text := range texts {
		for _, w := range word.FindAllString(text, -1) {
			d.public[w] = true
		}
	}
}

// mayBePrivate reports whether a private file spells out a value or the password in it, or the repository lacks one of
// its words.
func (d *Disguise) mayBePrivate(value string) bool {
	if match := password.FindStringSubmatch(value); match != nil && d.mayBePrivate(match[1]+match[2]) {
		return true
	}
	isUnknown := func(w string) bool { return w[0] != '%' && !d.public[w] && d.madeUp[w] != w }
	spellsIt := func(text string) bool { return HasWords(text, value) }
	return slices.ContainsFunc(word.FindAllString(value, -1), isUnknown) || slices.ContainsFunc(d.private, spellsIt)
}

// HasWords reports whether a text has a part that does not begin or end inside one of its words.
func HasWords(text, part string) bool {
	if !strings.Contains(text, part) { // compiling the pattern is slow
		return false
	}
	found, _ := regexp.MatchString(`(^|[^\pL\pN])`+regexp.QuoteMeta(part)+`($|[^\pL\pN])`, text) // a part that is not UTF-8 is not found
	return found
}

// Value returns the value that the test gets for a variable.
func (d *Disguise) Value(name, value string) string {
	if d.shared[Variable{name, value}] {
		return value
	}
	result := d.hide(value, false)
	if at := password.FindStringSubmatchIndex(value); at != nil {
		from, to := max(at[2], at[4]), max(at[3], at[5])
		result = d.hide(value[:from], false) + d.Secret(value[from:to]) + d.hide(value[to:], false)
	} else if SecretName.MatchString(name) {
		result = d.Secret(value)
	}
	d.changed[name] = d.changed[name] || result != value
	return result
}

// Secret replaces all words of a text, because a password may consist of common words. A text that the
// compose file spells out must stay, or the services would disagree.
func (d *Disguise) Secret(text string) string {
	if slices.ContainsFunc(d.texts, func(public string) bool { return HasWords(public, text) }) {
		return text
	}
	return d.hide(text, true)
}

// hide replaces the private words of a text, or all of them.
func (d *Disguise) hide(text string, all bool) string {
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
func (d *Disguise) like(w string) string {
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

// Invent makes up the value of a secret that has none. Its 32 bytes also suit a key.
func (d *Disguise) Invent(name string) string {
	key := "secret " + name // no word has a space
	if d.madeUp[key] == "" {
		d.madeUp[key] = fmt.Sprintf("%016x%016x", d.random.Uint64(), d.random.Uint64())
	}
	return d.madeUp[key]
}

// NoteMadeUpValues says which values are made up.
func (m *Module) NoteMadeUpValues() {
	d := m.Disguise
	names := map[bool][]string{}
	for _, name := range slices.Sorted(maps.Keys(d.changed)) {
		names[d.changed[name]] = append(names[d.changed[name]], name)
	}
	if names[true] != nil {
		m.Note("made up values for %s, because the real values are in files that git does not track and may be secrets",
			strings.Join(names[true], ", "))
	}
	if names[false] != nil {
		m.Note("kept the values of %s from untracked files, because they consist of words that the repository has",
			strings.Join(names[false], ", "))
	}
}
