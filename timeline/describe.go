package timeline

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

const maxValue = 200 // characters that are shown of one attribute

// Describe describes a record in one line, without its time and node. The line is safe to show on a
// terminal. Each attribute is cut to 200 characters. It includes a message's content, if known.
func Describe(r *kernel.Record) string {
	text := describe(r)
	if strings.HasPrefix(r.Kind, "net/") {
		text += suffix(r, "content", ": ")
	}
	return text
}

// describe is Describe without contents.
func describe(r *kernel.Record) string {
	if terse, _ := phrases(r); terse != "" {
		return fill(terse, r, get)
	}
	return shown(r.Kind) + attrs(r)
}

// Sentence describes a record as a clause with its node, such as "n1 sends ack #1 to c1", that is
// safe to show on a terminal. Each attribute is cut to 200 characters.
func Sentence(r *kernel.Record) string {
	if _, sentence := phrases(r); sentence != "" {
		return fill(sentence, r, exact)
	}
	if r.Node == "" {
		return Describe(r)
	}
	return shown(r.Node) + ": " + Describe(r)
}

// fill puts a record into a phrase. {key} stands for an attribute or for what value
// says, {* a b} for all attributes but a and b. A part in brackets is left out if one of
// its values is empty.
func fill(phrase string, r *kernel.Record, get func(*kernel.Record, string) string) string {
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
		return attrs(r, strings.Fields(but)...)
	}
	switch key {
	case "@node":
		return shown(r.Node)
	case "@boot":
		return fmt.Sprint(r.Boot)
	case "@operation":
		return r.Kind[strings.IndexByte(r.Kind, '/')+1:]
	case "@message":
		return message(r)
	case "@copy":
		if get(r, "copy") != "" {
			return "a copy of "
		}
		return ""
	case "@what": // the HTTP request or answer in a message, or the message
		return cmp.Or(get(r, "http"), value("@a message", r, get))
	case "@a message":
		return cmp.Or(get(r, "kind"), get(r, "type"), "a message") + suffix(r, "id", " #")
	case "@connection":
		return connection(r)
	case "@interleaving":
		return verbFirst(r)
	case "@left":
		return left(r)
	case "@of bytes":
		return human.Plural(count(r, "of"), "byte")
	case "@bytes":
		if get(r, "len") == "1" {
			return "1 byte"
		}
		return get(r, "len") + " bytes"
	case "@hit": // the kind of a fault and its nodes
		nodes, peers := get(r, "nodes"), get(r, "peers")
		if nodes != "" && get(r, "kind") == "one-way" {
			return direction(strings.Fields(nodes), strings.Fields(peers))
		}
		return get(r, "kind") + suffix(r, "nodes", " on ") + suffix(r, "peers", " peers=")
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

// message names the message of a record.
func message(r *kernel.Record) string {
	return strings.TrimSpace(cmp.Or(get(r, "kind"), get(r, "type")) + suffix(r, "id", " #"))
}

// attrs renders the attributes of a record, but for some keys.
func attrs(r *kernel.Record, but ...string) string {
	var b strings.Builder
	for _, a := range fact.Without(r.Attrs) {
		if !slices.Contains(but, a.Key) {
			fmt.Fprintf(&b, " %s=%s", shown(a.Key), shown(a.Value()))
		}
	}
	return b.String()
}

// get returns the value of an attribute as it is shown. Durations of a
// millisecond or more are rounded to microseconds.
func get(r *kernel.Record, key string) string {
	a, ok := r.Get(key)
	if !ok {
		return ""
	}
	if d := time.Duration(a.Num); a.Type == kernel.AttrDur && d.Abs() >= time.Millisecond {
		return d.Round(time.Microsecond).String()
	}
	return shown(a.Value())
}

// exact is get without rounding.
func exact(r *kernel.Record, key string) string {
	if a, ok := r.Get(key); ok {
		return shown(a.Value())
	}
	return ""
}

func suffix(r *kernel.Record, key, before string) string {
	if s := get(r, key); s != "" {
		return before + s
	}
	return ""
}

// shown makes text fit to be shown: escaped and not too long.
func shown(s string) string {
	if n := maxValue * utf8.UTFMax; len(s) > n {
		s = s[:n+1] // one more character than is shown
	}
	return human.Shorten(artifact.Visible(s), maxValue)
}
