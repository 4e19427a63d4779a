package simnet

import (
	"fmt"
	"path"
	"reflect"
	"strings"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simnet/internal/digest"
)

// Digester is implemented by messages that compute their own digest, because they are
// large or have parts that may change, such as caches. The digest must change exactly
// if something that a receiver can see changes. It must be the same on every machine, so
// it must not depend on addresses or the order of maps.
type Digester interface {
	// Digest returns a digest of the message's content.
	Digest() uint64
}

// Kinder is implemented by messages whose Go type does not say enough, such as one type
// for requests of all kinds. The kind is part of the trace and its hash; use a small set
// of words.
type Kinder interface {
	// Kind returns the message's name in the trace, such as "vote-request".
	Kind() string
}

// msgType is what the network knows about a type of message.
type msgType struct {
	name     string // such as "*raft.Vote"
	sym      kernel.Sym
	key      uint64       // hash of the name
	kinder   bool         // implements Kinder
	digester bool         // implements Digester, and digests are on
	segment  bool         // implements Segment
	compared bool         // its digest at the delivery must be that at the send
	noted    bool         // implements Noted, and Config.Contents asks for it
	readable bool         // its text says what is in it, and Config.Contents asks for it
	compiled *digest.Type // to take the digest, or nil
	kinds    []msgKind    // those seen so far, of a kinder
}

// msgKind is a word of a [Kinder].
type msgKind struct {
	word string
	sym  kernel.Sym
	key  uint64 // hash of the word
}

// maxKinds is how many words of a type are kept. A type with more says too much;
// its words are looked up in the trace's table of all symbols.
const maxKinds = 32

// msgTypes holds the types of messages seen so far, and computes digests.
type msgTypes struct {
	sim      *kernel.Sim
	noDigest bool
	contents bool // what is in messages is kept beside the trace
	hasher   digest.Hasher
	types    map[reflect.Type]*msgType
	keys     []uint64     // of all types, each put together with its kinds
	last     reflect.Type // the type looked up last
	lastInfo *msgType
}

func (m *msgTypes) init(sim *kernel.Sim, noDigest bool) {
	m.sim, m.noDigest = sim, noDigest
	m.types = map[reflect.Type]*msgType{}
}

// of returns what is known about the type of a message.
func (m *msgTypes) of(msg any) *msgType {
	t := reflect.TypeOf(msg)
	if t == m.last && m.lastInfo != nil {
		return m.lastInfo
	}
	info := m.types[t]
	if info == nil {
		info = m.inspect(t, msg)
		m.types[t] = info
		if !info.kinder {
			m.keys = append(m.keys, info.key)
		}
	}
	m.last, m.lastInfo = t, info
	return info
}

func (m *msgTypes) inspect(t reflect.Type, msg any) *msgType {
	if t == nil {
		return &msgType{name: "nil", sym: m.sim.Sym("nil")}
	}
	name := t.String()
	info := &msgType{name: name, sym: m.sim.Sym(name), key: kernel.KeyOf(name)}
	_, info.kinder = msg.(Kinder)
	_, info.segment = msg.(Segment)
	if _, noted := msg.(Noted); noted {
		info.noted = m.contents
	}
	info.readable = m.contents && !info.segment && readable(t)
	if m.noDigest {
		return info
	}
	info.compared = !digest.Immutable(t) // otherwise nobody can change a message through another copy of it
	if _, info.digester = msg.(Digester); !info.digester {
		info.compiled = m.hasher.Type(t)
	}
	return info
}

// digest returns the digest of a message, or 0 when digests are off. A message
// that is too large for one fails the run.
func (m *msgTypes) digest(info *msgType, msg any) uint64 {
	if info.digester {
		return msg.(Digester).Digest()
	}
	if info.compiled == nil {
		return 0
	}
	sum, ok := m.hasher.Sum(info.compiled, msg)
	if !ok {
		m.sim.Fail(kernel.Failure{
			Kind:  kernel.KindMisuse,
			Check: "messages can be digested",
			Message: fmt.Sprintf("a message of type %s has more than %d values to digest; give it a method Digest() uint64, or switch digests off by Config.NoDigest",
				info.name, digest.MaxValues),
		})
		return 0
	}
	return sum
}

// kindOf returns the word of a [Kinder].
func (m *msgTypes) kindOf(t *msgType, msg any) msgKind {
	word := msg.(Kinder).Kind()
	for i := range t.kinds {
		if t.kinds[i].word == word { // usually the same string, which is quick to compare
			return t.kinds[i]
		}
	}
	k := msgKind{word, m.sim.Sym(word), kernel.KeyOf(word)}
	if len(t.kinds) < maxKinds {
		t.kinds = append(t.kinds, k)
		m.keys = append(m.keys, t.key^k.key)
	}
	return k
}

// label returns what a message is called in patterns: its [Kinder] word, or its Go
// type without the package.
func (t *msgType) label(msg any) string {
	if t.kinder {
		return msg.(Kinder).Kind()
	}
	return t.name[strings.LastIndexByte(t.name, '.')+1:]
}

// matches reports whether a pattern of path.Match matches a label.
func matches(pattern, label string) bool {
	ok, _ := path.Match(pattern, label)
	return ok
}
