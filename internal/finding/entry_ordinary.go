package finding

import (
	"regexp"
	"slices"
	"strings"
)

// Excuse keeps a failure from failing a test.
type Excuse struct {
	Class     Class
	Signature string

	// Entry is its line in the file of accepted failures. It is empty for a failure that was found in this run.
	Entry string `json:",omitempty"`
	// ForAllTests says that the entry names no test.
	ForAllTests bool `json:",omitempty"`
	// Heir is the test or subtest that it is lent to, because the test of the entry no longer exists.
	Heir string `json:",omitempty"`
	// Confirmed says that a shrunk failure has had this class, although the run before shrinking seemed not to.
	Confirmed bool `json:",omitempty"`
}

// Signature identifies a failure among those of a test function, also after unrelated edits. Its text has these fields:
//
//	CHECK | SITE | source of the places... | reason | source of the calls... | frequency or "fragile" | @marks
//
// A brief signature ends after the places. An entry with such a signature covers every check that has this text.
// A whole signature begins with the subtest that was running, if its check does not name that subtest.
type Signature struct {
	Brief     string
	Whole     string // without the last two fields
	Frequency Frequency
	IsFragile bool // its class is timing
	Marks     []string
}

const (
	marksField   = separator + "@"
	fragileField = separator + "fragile"
)

var frequencyFields = [...]string{ByDefault: separator + "in the default order", Always: separator + "in every schedule"}

// String returns the text that an entry stores.
func (s Signature) String() string {
	if s.IsFragile {
		return s.Whole + fragileField + marksField + strings.Join(s.Marks, " ")
	}
	return s.Whole + frequencyFields[s.Frequency] + marksField + strings.Join(s.Marks, " ")
}

// parseSignature reads a recorded signature. The result has either its brief form or its whole form.
func parseSignature(text string) Signature {
	text, marks, isWhole := strings.CutLast(text, marksField)
	if !isWhole {
		return Signature{Brief: text}
	}
	s := Signature{Marks: strings.Fields(marks)}
	text, s.IsFragile = strings.CutSuffix(text, fragileField)
	for i, field := range frequencyFields {
		if Whole, ok := strings.CutSuffix(text, field); ok {
			s.Whole, s.Frequency = Whole, Frequency(i)
		}
	}
	return s
}

// matches reports whether a recorded signature stands for this failure. It does not compare how often they occur.
func (s Signature) matches(recorded Signature) bool {
	if recorded.Whole == "" {
		return recorded.Brief == s.Brief
	}
	return recorded.Whole == s.Whole && slices.EqualFunc(recorded.Marks, s.Marks, SameMark)
}

// SameMark reports whether two marks stand for the same line. An edit rarely changes both parts of a mark.
func SameMark(a, b string) bool {
	digestA, rankA, _ := strings.Cut(a, ":")
	digestB, rankB, _ := strings.Cut(b, ":")
	return digestA == digestB || rankA == rankB
}

// Fits reports whether an excuse is for this failure, leaving its class aside.
func (s Signature) Fits(e Excuse) bool {
	namesNoCheck := strings.HasSuffix(e.Signature, NoMessage) || strings.Contains(e.Signature, NoNativeError)
	recorded := parseSignature(e.Signature)
	if namesNoCheck && recorded.Whole == "" && (e.Class == Alone || e.Class == Native) {
		return false // it would switch its test off
	}
	return s.matches(recorded)
}

// Covers reports whether an excuse covers a failure whose class is known.
func Covers(e Excuse, found Finding) bool {
	now := parseSignature(found.Signature)
	if strings.Contains(separator+now.Whole+separator, separator+e.Signature+separator) {
		now.Brief = e.Signature
	}
	return now.Fits(e) && e.Allows(found.Class, now.Frequency)
}

// HasOtherClass reports whether an excuse would cover a failure, if it had the class of that failure.
func HasOtherClass(e Excuse, found Finding) bool {
	differs := e.Class != found.Class
	e.Class = found.Class
	return differs && Covers(e, found)
}

// Allows reports whether an excuse has the class of a failure, and lets it occur so often.
func (e Excuse) Allows(class Class, f Frequency) bool {
	return e.Class == class && f <= coveredFrequency(e)
}

// IsForEverySchedule reports whether the failure of an excuse was recorded as one that no schedule avoids.
func (e Excuse) IsForEverySchedule() bool { return parseSignature(e.Signature).Frequency == Always }

// coveredFrequency returns how often the failure of an excuse may occur. A brief signature does not say. Most leaks occur
// in every schedule, while a test that always deadlocks or hangs would test nothing.
func coveredFrequency(e Excuse) Frequency {
	switch recorded := parseSignature(e.Signature); {
	case recorded.Whole != "":
		return recorded.Frequency
	case e.Class == Leak:
		return Always
	}
	return ByDefault
}

// Renamed returns a signature as it is after a test or a subtest has been renamed.
func Renamed(signature, from, to string) string {
	if rest, ok := strings.CutPrefix(signature, from); ok && (strings.HasPrefix(rest, "/") || strings.HasPrefix(rest, separator)) {
		signature = to + rest
	}
	function := regexp.MustCompile(`\.` + regexp.QuoteMeta(from) + `([ .,]|$)`) // a closure that is inlined has a name below it
	signature = function.ReplaceAllStringFunc(signature, func(name string) string { return strings.Replace(name, from, to, 1) })
	return strings.ReplaceAll(signature, "func "+from+"(", "func "+to+"(")
}

// FailedTest returns the test or subtest whose check a signature stands for. It may return the kind of a failure instead.
func FailedTest(signature string) string {
	check, _, _ := strings.Cut(signature, separator)
	return check
}

// NoMessage is the message of an ordinary test that has failed without logging anything.
const NoMessage = "the test called Fail or FailNow"

// NoNativeError is the message of a test that has failed on the real machine without a complaint.
const NoNativeError = "it has logged no error"
