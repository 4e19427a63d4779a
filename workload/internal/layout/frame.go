package layout

import (
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// frame is the text around values. It keeps the punctuation of a sample, and at most one word. The other words may
// vary, as versions and times do.
type frame interface {
	// cut returns what a text has within the frame. ok is false if the text lacks the frame.
	cut(text, key string) (values []string, ok bool)
}

// framesIn returns the frames that the values in a text suggest.
func (r *Reader) framesIn(text, key string) (frames []frame) {
	found := r.token.FindAllStringIndex(text, -1)
	if r.whole.MatchString(text) {
		return []frame{nil}
	}
	if r.shape == List && len(found) > 1 {
		head, separator, tail := text[:found[0][0]], text[found[0][1]:found[1][0]], text[found[len(found)-1][1]:]
		return []frame{newListFrame(head, separator, tail, r.token)}
	}
	var rights []string // the last value of a text does not show what follows a value
	for _, at := range found {
		rights = append(rights, rightSides(text[at[1]:])...)
	}
	rights = slices.Compact(rights)
	for _, at := range found {
		for _, left := range r.leftSides(text[:at[0]], key) {
			for _, right := range rights {
				frames = append(frames, newValueFrame(left+right))
			}
		}
	}
	return frames
}

// leftSides returns patterns for the text before a value. The first group of each matches the key, or is empty.
func (r *Reader) leftSides(before, key string) (patterns []string) {
	untilWord := strings.TrimRightFunc(before, isPunctuation)
	if untilWord != "" && r.shape != List { // a list would lose its entries that lack the word
		gap, label := quote(before[len(untilWord):]), untilWord[len(strings.TrimRightFunc(untilWord, isWordRune)):]
		if prefix, hasKey := strings.CutSuffix(label, key); key != "" && hasKey {
			patterns = append(patterns, `\b`+regexp.QuoteMeta(prefix)+`(\w+)`+gap)
		} else if !hasDigit(label) {
			patterns = append(patterns, `\b`+regexp.QuoteMeta(label)+`()`+gap)
		}
	}
	return append(patterns, `^()`+withAnyWords(before))
}

// rightSides returns patterns for a value, in a group, with the text after it.
func rightSides(after string) (patterns []string) {
	if !strings.ContainsFunc(after, isWordRune) {
		patterns = append(patterns, `((?s:.*))`+quote(after)+`$`)
	}
	if next, _ := utf8.DecodeRuneInString(after); after != "" && isPunctuation(next) {
		patterns = append(patterns, `([^`+regexp.QuoteMeta(string(next))+`]*)`)
	}
	return patterns
}

// valueFrame is the frame of one value. Its groups are the key and the value.
type valueFrame struct {
	pattern    *regexp.Regexp
	isAnchored bool // the value has a fixed position, and not a label
}

func newValueFrame(pattern string) valueFrame {
	return valueFrame{regexp.MustCompile(pattern), strings.HasPrefix(pattern, "^")}
}

func (f valueFrame) cut(text, key string) (values []string, ok bool) {
	for _, groups := range f.pattern.FindAllStringSubmatch(text, -1) {
		if groups[1] == "" || groups[1] == key {
			values = append(values, groups[2])
		}
	}
	return values, len(values) > 0 || !f.isAnchored || text == ""
}

// listFrame is the frame of a list. Whatever stands between two separators is a value.
type listFrame struct {
	whole     *regexp.Regexp // its group has the values and their separators
	separator *regexp.Regexp // nil if the values touch each other
	token     *regexp.Regexp
}

func newListFrame(head, separator, tail string, token *regexp.Regexp) listFrame {
	f := listFrame{whole: regexp.MustCompile(`^` + withAnyWords(head) + `((?s:.*?))` + withAnyWords(tail) + `$`), token: token}
	if separator != "" {
		f.separator = regexp.MustCompile(withAnyWords(separator))
	}
	return f
}

func (f listFrame) cut(text, _ string) (values []string, ok bool) {
	groups := f.whole.FindStringSubmatch(text)
	if groups == nil {
		return nil, false
	}
	if text = groups[1]; text == "" {
		return nil, true
	}
	if f.separator != nil {
		return f.separator.Split(text, -1), true
	}
	for _, at := range slices.Backward(f.token.FindAllStringIndex(text, -1)) {
		values, text = append(values, text[at[0]:]), text[:at[0]]
	}
	if text != "" {
		values = append(values, text)
	}
	slices.Reverse(values)
	return values, true
}

// anyWord matches a word, a number or a time.
const anyWord = `[\pL\pN_]+(?:[.:+-][\pL\pN_]+)*`

// withAnyWords returns a pattern for a text with the same punctuation. Spaces may pad the words to any width.
func withAnyWords(text string) string {
	gaps := regexp.MustCompile(anyWord).Split(text, -1)
	for i, gap := range gaps {
		gaps[i] = quote(gap)
	}
	pattern := regexp.MustCompile(` +`).ReplaceAllString(strings.Join(gaps, anyWord), ` +`)
	if strings.HasPrefix(text, " ") && len(gaps) > 1 {
		pattern = " *" + strings.TrimPrefix(pattern, " +")
	}
	return strings.ReplaceAll(pattern, "\n +", "\n *")
}

// quote returns a pattern for a text. A pattern reads a byte that is not UTF-8 as the replacement character.
func quote(text string) string { return regexp.QuoteMeta(string([]rune(text))) }

// Mask replaces each word that has a digit by "#". So two messages have the same mask if they differ only in values,
// counts, times and numbered servers.
func Mask(text string) string {
	var masked strings.Builder
	for text != "" {
		rest := strings.TrimLeftFunc(text, func(r rune) bool { return isWordRune(r) || r == '-' || r == '.' })
		word := text[:len(text)-len(rest)]
		if hasDigit(word) {
			word = "#"
		}
		text = strings.TrimLeftFunc(rest, isPunctuation)
		masked.WriteString(word + rest[:len(rest)-len(text)])
	}
	return masked.String()
}

func isWordRune(r rune) bool { return unicode.IsLetter(r) || unicode.IsNumber(r) || r == '_' }

func isPunctuation(r rune) bool { return !isWordRune(r) }

func hasDigit(text string) bool { return strings.ContainsAny(text, "0123456789") }
