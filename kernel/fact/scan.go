package fact

import (
	"encoding/json"
	"strconv"
	"strings"
)

// A long trace has millions of packets, and package encoding/json takes longer to decode them than the run has taken.

// scan decodes a packet as [Key.Attr] has encoded it. It returns false for a text of any other form.
func (p *Packet) scan(text string) bool {
	s := scanner{rest: text}
	s.need("{")
	p.Connection = s.connection()
	if s.field("writer", "{") {
		p.Writer = Goroutine{Number: int(s.number("number")), Started: s.text("started")}
		s.need("}")
	}
	if s.field("for", "{") {
		p.For = s.task()
		s.need("}")
	}
	for more := s.field("messages", "["); more; more = s.continuesList() {
		p.Messages = append(p.Messages, s.message())
	}
	p.Lines = s.texts("lines")
	s.need("}")
	return !s.hasFailed && s.rest == ""
}

// scanner reads JSON without spaces, whose fields are in the order of their declaration. A field that is missing is zero.
type scanner struct {
	rest      string
	hasFailed bool
}

func (s *scanner) connection() Connection {
	return Connection{Dialer: s.text("dialer"), Number: s.number("number")}
}

func (s *scanner) task() Task {
	t := Task{Number: int(s.number("number")), Text: s.text("text")}
	if s.field("connection", "{") {
		t.Connection = s.connection()
		s.need("}")
	}
	return t
}

func (s *scanner) message() Message {
	s.need("{")
	m := Message{
		Kind:     MessageKind(s.text("kind")),
		HTTP:     s.field("http", "true"),
		Serial:   s.number("serial"),
		Exchange: s.number("exchange"),
		Text:     s.text("text"),
		Body:     s.text("body"),
		Asked:    s.text("asked"),
		Access:   s.access(),
		Empty:    s.field("empty", "true"),
		Lines:    s.texts("lines"),
	}
	s.need("}")
	return m
}

func (s *scanner) access() (a Access) {
	if !s.field("access", "{") {
		return a
	}
	for more := s.field("objects", "["); more; more = s.continuesList() {
		s.need("{")
		a.Objects = append(a.Objects, Object{Name: s.text("name"), Part: s.text("part")})
		s.need("}")
	}
	a.Changes = s.field("changes", "true")
	s.need("}")
	return a
}

func (s *scanner) take(prefix string) (ok bool) {
	s.rest, ok = strings.CutPrefix(s.rest, prefix)
	return ok
}

func (s *scanner) need(prefix string) { s.hasFailed = !s.take(prefix) || s.hasFailed }

// field takes the name of a field and the beginning of its value, if both come next.
func (s *scanner) field(name, begin string) bool {
	ahead := *s
	if ahead.take(","); !ahead.take(`"`) || !ahead.take(name) || !ahead.take(`":`) || !ahead.take(begin) {
		return false
	}
	*s = ahead
	return true
}

// continuesList takes what follows an element of a list.
func (s *scanner) continuesList() bool {
	if s.take(",") {
		return true
	}
	s.need("]")
	return false
}

func (s *scanner) number(name string) uint64 {
	if !s.field(name, "") {
		return 0
	}
	end := max(strings.IndexAny(s.rest, ",}"), 0)
	n, err := strconv.ParseUint(s.rest[:end], 10, 64)
	s.rest, s.hasFailed = s.rest[end:], s.hasFailed || err != nil
	return n
}

func (s *scanner) text(name string) string {
	if !s.field(name, "") {
		return ""
	}
	return s.quoted()
}

func (s *scanner) texts(name string) (list []string) {
	for more := s.field(name, "["); more; more = s.continuesList() {
		list = append(list, s.quoted())
	}
	return list
}

func (s *scanner) quoted() string {
	from, hasEscapes := s.rest, false
	s.need(`"`)
	for i := 0; i < len(s.rest); i++ {
		switch s.rest[i] {
		case '\\':
			i, hasEscapes = i+1, true
		case '"':
			text := s.rest[:i]
			if s.rest = s.rest[i+1:]; hasEscapes {
				return s.unescape(from[:len(from)-len(s.rest)])
			}
			return text
		}
	}
	s.hasFailed = true
	return ""
}

func (s *scanner) unescape(quoted string) (text string) {
	s.hasFailed = json.Unmarshal([]byte(quoted), &text) != nil || s.hasFailed
	return text
}
