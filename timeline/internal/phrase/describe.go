// Package phrase puts single records of a trace into words that are safe to show.
package phrase

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
)

// MaxValue is how many characters of one attribute are shown.
const MaxValue = 200

// Describe describes a record in one line, without its time and node. The line is safe to show on a
// terminal. Each attribute is cut to 200 characters. It includes a message's content, if known.
func Describe(r *kernel.Record) string {
	text := Terse(r)
	if strings.HasPrefix(r.Kind, "net/") {
		text += Suffix(r, "content", ": ")
	}
	return text
}

// Terse is Describe without contents.
func Terse(r *kernel.Record) string {
	switch terse, _ := Phrases(r); {
	case terse == "":
		return Shown(r.Kind) + Attrs(r)
	case r.Kind == "fail":
		return Fill(terse, r, inOneLine)
	default:
		return Fill(terse, r, Attr)
	}
}

// inOneLine is Attr for a text that has several lines, such as the message of a failure.
func inOneLine(r *kernel.Record, key string) string {
	a, _ := r.Get(key)
	var b strings.Builder
	separator := ""
	for line := range strings.Lines(a.Text) {
		if line = strings.TrimSpace(line); line == "" {
			continue
		}
		b.WriteString(separator + line)
		separator = "; "
		if strings.ContainsAny(line[len(line)-1:], ",;:.") {
			separator = " "
		}
	}
	return Shown(b.String())
}

// Sentence describes a record as a clause with its node, such as "n1 sends ack #1 to c1", that is
// safe to show on a terminal. Each attribute is cut to 200 characters.
func Sentence(r *kernel.Record) string {
	if _, sentence := Phrases(r); sentence != "" {
		return Fill(sentence, r, exact)
	}
	if r.Node == "" {
		return Describe(r)
	}
	return Shown(r.Node) + ": " + Describe(r)
}

// Fill puts a record into a phrase. {key} stands for an attribute or for what value
// says, {* a b} for all attributes but a and b. A part in brackets is left out if one of
// its values is empty.
func Fill(phrase string, r *kernel.Record, get func(*kernel.Record, string) string) string {
	var b strings.Builder
	optional, empty := -1, false // where the part in brackets begins, and whether it is left out
	for phrase != "" {
		i := strings.IndexAny(phrase, "{[]")
		if i < 0 {
			b.WriteString(phrase)
			break
		}
		b.WriteString(phrase[:i])
		mark := phrase[i]
		phrase = phrase[i+1:]
		switch mark {
		case '[':
			optional, empty = b.Len(), false
		case ']':
			if empty {
				kept := b.String()[:optional]
				b.Reset()
				b.WriteString(kept)
			}
		case '{':
			key, after, _ := strings.Cut(phrase, "}")
			text := value(key, r, get)
			empty = empty || text == ""
			b.WriteString(text)
			phrase = after
		}
	}
	return b.String()
}

// value returns an attribute, or one of the values that are made of several.
func value(key string, r *kernel.Record, get func(*kernel.Record, string) string) string {
	if but, all := strings.CutPrefix(key, "*"); all {
		return Attrs(r, strings.Fields(but)...)
	}
	switch key {
	case "@node":
		return Shown(r.Node)
	case "@boot":
		return fmt.Sprint(r.Boot)
	case "@operation":
		return r.Kind[strings.IndexByte(r.Kind, '/')+1:]
	case "@message":
		return Message(r)
	case "@copy":
		if get(r, "copy") != "" {
			return "a copy of "
		}
		return ""
	case "@what": // the HTTP request or answer in a message, or the message
		return cmp.Or(get(r, "http"), value("@a message", r, get))
	case "@a message":
		return cmp.Or(get(r, "kind"), get(r, "type"), "a message") + Suffix(r, "id", " #")
	case "@connection":
		return connection(r)
	case "@interleaving":
		return VerbFirst(r)
	case "@left":
		return left(r)
	case "@of bytes":
		return human.Plural(Number(r, "of"), "byte")
	case "@bytes":
		if get(r, "len") == "1" {
			return "1 byte"
		}
		return get(r, "len") + " bytes"
	case "@hit": // the kind of a fault and its nodes
		nodes, peers := get(r, "nodes"), get(r, "peers")
		if nodes != "" && get(r, "kind") == "one-way" {
			return Direction(strings.Fields(nodes), strings.Fields(peers))
		}
		return get(r, "kind") + Suffix(r, "nodes", " on ") + Suffix(r, "peers", " peers=")
	case "@fault":
		name, kind := get(r, "fault"), get(r, "kind")
		switch {
		case name == "":
			return kind
		case kind != "" && !strings.HasPrefix(name, kind):
			return name + " (" + kind + ")"
		}
		return name
	}
	return get(r, key)
}

// Message names the message of a record.
func Message(r *kernel.Record) string {
	return strings.TrimSpace(cmp.Or(Attr(r, "kind"), Attr(r, "type")) + Suffix(r, "id", " #"))
}

// Attrs renders the attributes of a record, but for some keys.
func Attrs(r *kernel.Record, but ...string) string {
	var b strings.Builder
	for _, a := range fact.Without(r.Attrs) {
		if !slices.Contains(but, a.Key) {
			fmt.Fprintf(&b, " %s=%s", Shown(a.Key), Shown(a.Value()))
		}
	}
	return b.String()
}

// Attr returns the value of an attribute as it is shown. Durations of a
// millisecond or more are rounded to microseconds.
func Attr(r *kernel.Record, key string) string {
	a, ok := r.Get(key)
	if !ok {
		return ""
	}
	if d := time.Duration(a.Num); a.Type == kernel.AttrDur && d.Abs() >= time.Millisecond {
		return d.Round(time.Microsecond).String()
	}
	return Shown(a.Value())
}

// exact is Attr without rounding.
func exact(r *kernel.Record, key string) string {
	if a, ok := r.Get(key); ok {
		return Shown(a.Value())
	}
	return ""
}

// Suffix returns an attribute after a separator, or "" if the record lacks the attribute.
func Suffix(r *kernel.Record, key, before string) string {
	if s := Attr(r, key); s != "" {
		return before + s
	}
	return ""
}

// Shown makes text fit to be shown: escaped and not too long.
func Shown(s string) string {
	if n := MaxValue * utf8.UTFMax; len(s) > n {
		s = s[:n+1] // one more character than is shown
	}
	return human.Shorten(artifact.Visible(s), MaxValue)
}

// connection names the connection of a record.
func connection(r *kernel.Record) string {
	return "connection " + Attr(r, "from") + "→" + Attr(r, "to") + ":" + Attr(r, "service") + " #" + Attr(r, "id")
}

// left says what an end leaves behind.
func left(r *kernel.Record) string {
	text := ""
	if n := Number(r, "unread"); n > 0 {
		text += ", " + human.Plural(n, "byte") + " unread"
	}
	if n := Number(r, "unacked"); n > 0 {
		text += ", " + human.Plural(n, "byte") + " not acknowledged"
	}
	return text
}

// Direction says which way a one-way cut goes, such as "one-way cut n2→n1".
func Direction(nodes, peers []string) string {
	if len(peers) == 0 {
		peers = []string{"all"}
	}
	return "one-way cut " + strings.Join(nodes, ", ") + "→" + strings.Join(peers, ", ")
}

// Number returns a numeric attribute, or 0.
func Number(r *kernel.Record, key string) int {
	a, _ := r.Get(key)
	return int(a.Num)
}

// RoleChange describes the change of a role without its node, such as "becomes leader".
func RoleChange(c fact.RoleChange) string {
	if c.Has {
		return "becomes " + Shown(c.Role)
	}
	return "is no longer " + Shown(c.Role)
}
