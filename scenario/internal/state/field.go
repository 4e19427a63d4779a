package state

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// Field is a place in the answers of a read. The items of a list share their fields. A Field with only a read is that
// read's whole answer.
type Field struct {
	Read  string
	path  path
	label string // of a number or a time within a text; empty for the whole value
	item  string // the name of its item, in a list of names and values; empty for all items
}

// step leads from a value to a value within it.
type step struct {
	kind stepKind
	key  string // the name of a member, or the number of a cell or a column
	name string // of a column, or its heading
}

type stepKind byte

const (
	toItem   stepKind = iota // of a list
	toMember                 // of an object
	toColumn                 // of a record
	toCell                   // of a block
	toKey                    // of an entry
	toValue                  // of an entry
	toRoute                  // of a fake
)

func memberStep(key string) step { return step{kind: toMember, key: key} }

func (s step) compare(other step) int {
	return cmp.Or(cmp.Compare(s.kind, other.kind), cmp.Compare(s.key, other.key), cmp.Compare(s.name, other.name))
}

// path is the steps from a whole answer to a value. They are packed into a string, so that a path is comparable.
type path struct{ packed string }

func (p path) then(s step) path {
	return path{p.packed + string(rune(s.kind)) + pack(s.key) + pack(s.name)}
}

func pack(text string) string { return strconv.Itoa(len(text)) + ":" + text }

func unpack(packed string) (text, rest string) {
	length, rest, _ := strings.Cut(packed, ":")
	n, _ := strconv.Atoi(length)
	return rest[:n], rest[n:]
}

func (p path) steps() (steps []step) {
	for rest := p.packed; rest != ""; {
		s := step{kind: stepKind(rest[0])}
		s.key, rest = unpack(rest[1:])
		s.name, rest = unpack(rest)
		steps = append(steps, s)
	}
	return steps
}

func (p path) hasPrefix(prefix path) bool { return strings.HasPrefix(p.packed, prefix.packed) }

func (p path) has(kind stepKind) bool {
	return slices.ContainsFunc(p.steps(), func(s step) bool { return s.kind == kind })
}

// shown returns the steps that the name of a field has. The lines of a block count as lines of its page there.
func (p path) shown() (steps []step) {
	for _, s := range p.steps() {
		switch s.kind {
		case toItem, toMember:
			steps = append(steps, s)
		case toColumn:
			steps = append(steps, memberStep(s.name))
		case toCell:
			steps = steps[:len(steps)-1]
		case toKey:
			steps[len(steps)-1] = memberStep("(keys)")
		}
	}
	return steps
}

// spell returns a text such as "orders[].state".
func spell(steps []step) string {
	var text strings.Builder
	for i, s := range steps {
		switch {
		case s.kind == toItem:
			text.WriteString("[]")
		case i > 0:
			text.WriteString("." + s.key)
		default:
			text.WriteString(s.key)
		}
	}
	return text.String()
}

// someWords is the label for the random words of a text.
const someWords = "some words"

// String is like "orders[].state in GET /account". Pins and accepted entries store it, so it must not change.
func (f Field) String() string {
	steps, heading := f.path.shown(), f.heading()
	switch {
	case f.item != "":
		return fmt.Sprintf("%v for %s", f.of(""), Show(f.item))
	case heading != "" && (f.label == "" || f.label == "td "+blank+" td"):
		return heading + " in " + f.Read
	case f.label == someWords && f.isLine() && heading == "":
		return someWords + " in " + f.Read
	case f.label == someWords:
		return fmt.Sprint(someWords, " of ", f.whole())
	case f.label != "" && f.isLine() && heading == "":
		return fmt.Sprintf("%q in %s", f.label, f.Read)
	case f.label != "":
		return fmt.Sprintf("%q of %v", f.label, f.whole())
	case len(steps) == 0:
		return "the answer to " + f.Read
	case f.isLine():
		return "an item of " + f.Read
	}
	return spell(steps) + " in " + f.Read
}

// Name returns a short name that stands for the field in [NewMask] and [AllowedValue], such as "state". Other fields
// may have the same name. A field without a short name returns [Field.String].
func (f Field) Name() string {
	if f.item != "" {
		return f.String()
	}
	if heading := f.heading(); heading != "" {
		return heading
	}
	if f.label != "" {
		words := f.labelWords()
		if i := slices.Index(words, blank); i > 0 && !slices.Contains(words[i:], words[i-1]) { // not a pair of tags
			return words[i-1]
		}
		return f.String()
	}
	steps := f.path.shown()
	for i, s := range slices.Backward(steps) {
		if s.kind == toMember {
			return spell(steps[i:])
		}
	}
	return f.String()
}

func (f Field) labelWords() []string { return strings.Fields(strings.ReplaceAll(f.label, ":", "")) }

// isNamed reports whether a name stands for the field: the end of its path, the word before a number in a text, the
// heading of its column, or its whole text.
func (f Field) isNamed(name string) bool {
	switch {
	case name == f.String(), name != "" && name == f.heading():
		return true
	case f.ByPosition() != f && f.ByPosition().isNamed(name):
		return true
	case f.label != "":
		return strings.Contains(" "+strings.Join(f.labelWords(), " "), " "+name+" "+blank)
	}
	return name != "" && strings.HasSuffix("."+spell(f.path.shown()), "."+name)
}

// InList reports whether the field belongs to the items of a list, or to the lines of a text.
func (f Field) InList() bool { return f.path.has(toItem) }

// isLine reports whether the field is a whole answer, or one of its lines or items.
func (f Field) isLine() bool {
	steps := f.path.shown()
	return len(steps) == 0 || len(steps) == 1 && steps[0].kind == toItem
}

// tableColumn returns the number of the innermost column of an HTML table that has the field, or "".
func (f Field) tableColumn() string {
	for _, s := range slices.Backward(f.path.steps()) {
		if s.kind == toCell && s.key != "0" {
			return s.key
		}
	}
	return ""
}

func (f Field) at(label string) Field { return Field{Read: f.Read, path: f.path, label: label} }
func (f Field) of(item string) Field  { return Field{f.Read, f.path, f.label, item} }
func (f Field) whole() Field          { return f.at("") }
func (f Field) then(s step) Field     { return Field{Read: f.Read, path: f.path.then(s)} }
func (f Field) items() Field          { return f.then(step{kind: toItem}) }

// ofValues returns the field of the values of some entries, given the field of their keys.
func (f Field) ofValues() Field {
	steps, values := f.path.steps(), Field{Read: f.Read}
	for _, s := range steps[:len(steps)-1] {
		values = values.then(s)
	}
	return values.then(step{kind: toValue})
}

// Overlaps reports whether two fields are the same, or one contains the other.
func (f Field) Overlaps(g Field) bool { return f.contains(g) || g.contains(f) }

func (f Field) contains(g Field) bool {
	if f.label != "" || f.item != "" {
		return f == g || f == g.of("")
	}
	return f.Read == g.Read && g.path.hasPrefix(f.path)
}

func (f Field) compare(g Field) int {
	return cmp.Or(
		cmp.Compare(f.Read, g.Read),
		cmp.Compare(spell(f.path.shown()), spell(g.path.shown())),
		cmp.Compare(f.label, g.label),
		cmp.Compare(f.item, g.item),
		cmp.Compare(f.path.packed, g.path.packed),
	)
}
