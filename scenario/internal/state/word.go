package state

import (
	"fmt"
	"iter"
	"regexp"
	"strings"
	"time"
	"unicode"
)

// word is a part of a text. A time is one word, even if it has spaces.
type word struct {
	text string
	// label says where a word with digits stands, such as "Closes on …". It is unique in its text. The words with one
	// label are a field of their own, so a counter on a page does not hide the other numbers.
	label string
}

const (
	blank      = "…"
	separators = " \t\r\n<>\"',;=/?&(){}[]"
	digits     = "0123456789"
)

func endsWord(r rune) bool { return strings.ContainsRune(separators, r) }
func isDigit(b byte) bool  { return '0' <= b && b <= '9' }
func isLetter(b byte) bool { return 'a' <= b && b <= 'z' || 'A' <= b && b <= 'Z' }

func isWholeNumber(text string) bool { return text != "" && strings.TrimLeft(text, digits) == "" }

var (
	numberPattern = regexp.MustCompile(`^\d+(?:\.\d+)?(?:e[+-]\d+)?`)
	metricPattern = regexp.MustCompile(`^\w+\{.*\} \S+$`)
	// tokenPattern is padded base64 in quotes or by itself. Its slashes would cut it into random short words.
	tokenPattern = regexp.MustCompile(`^([A-Za-z0-9+/]{22,}==?)(?:["'<]|$)`)
)

// spansOf returns the beginning and the end of each word of a text.
func spansOf(text string) iter.Seq2[int, int] {
	return func(yield func(int, int) bool) {
		hasPadding := strings.Contains(text, "=")
		for i := 0; i < len(text); {
			n := timeLength(text[i:])
			if n == 0 && hasPadding && (i == 0 || strings.IndexByte(`"'>`, text[i-1]) >= 0) {
				n = tokenLength(text[i:])
			}
			if n == 0 {
				word, _ := cutBefore(text[i:], separators)
				n = len(word)
			}
			if n > 0 && !yield(i, i+n) {
				return
			}
			i += max(n, 1)
		}
	}
}

// tokenLength returns the length of the base64 with which a text begins, or 0.
func tokenLength(text string) int {
	const longest = 1024
	if match := tokenPattern.FindStringSubmatch(text[:min(len(text), longest)]); match != nil {
		return len(match[1])
	}
	return 0
}

func hasNumber(word string) bool {
	isHeading := len(word) == 2 && word >= "h1" && word <= "h6"
	isToken := strings.HasSuffix(word, "=")
	return strings.ContainsFunc(word, unicode.IsDigit) && !isHeading && !isToken
}

// outlineOf returns a text without its numbers and times.
func outlineOf(text string) string {
	var outline strings.Builder
	done := 0
	for begin, end := range spansOf(text) {
		outline.WriteString(text[done:begin])
		outline.WriteString(blanked(text[begin:end]))
		done = end
	}
	return outline.String() + text[done:]
}

// blanked returns a word without its numbers.
func blanked(word string) string {
	switch {
	case !strings.ContainsAny(word, digits):
		return word
	case isWholeNumber(word), timeLength(word) == len(word), isDuration(word):
		return blank
	}
	var outline strings.Builder
	for {
		letters, rest := cutBefore(word, digits)
		outline.WriteString(letters)
		if rest == "" {
			return outline.String()
		}
		outline.WriteString(blank)
		word = rest[max(timeLength(rest), numberLength(rest)):]
	}
}

func numberLength(text string) int {
	rest := strings.TrimLeft(text, digits)
	if strings.HasPrefix(rest, ".") || strings.HasPrefix(rest, "e") {
		return len(numberPattern.FindString(text))
	}
	return len(text) - len(rest)
}

func isDuration(word string) bool {
	if !strings.ContainsAny(word, "hms") {
		return false
	}
	_, err := time.ParseDuration(word)
	return err == nil
}

// wordsOf splits a text. A label has the two plain words before a number. If there are fewer, it has the next word too.
// The value in a line of Prometheus metrics has the name of its metric.
func wordsOf(text string) (words []word) {
	const context = 2
	for begin, end := range spansOf(text) {
		words = append(words, word{text: text[begin:end]})
	}
	isMetric := strings.Contains(text, "} ") && metricPattern.MatchString(text)
	uses := map[string]int{}
	var before []string
	for i, w := range words {
		if !hasNumber(w.text) {
			before = append(before, w.text)
			continue
		}
		label, isLast := blanked(w.text), i == len(words)-1
		if isMetric && isLast {
			before = []string{words[0].text}
		}
		if len(before) > 0 {
			label = strings.Join(before[max(len(before)-context, 0):], " ") + " " + label
		}
		if len(before) < context && !isLast && !hasNumber(words[i+1].text) {
			label += " " + words[i+1].text
		}
		if uses[label]++; uses[label] > 1 {
			label += fmt.Sprintf(" (%d)", uses[label])
		}
		words[i].label = label
	}
	return words
}

// byLabel returns the words that have labels.
func byLabel(words []word) map[string]string {
	numbers := map[string]string{}
	for _, w := range words {
		if w.label != "" {
			numbers[w.label] = w.text
		}
	}
	return numbers
}
