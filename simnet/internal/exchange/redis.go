package exchange

import (
	"crypto/sha1" //nolint:gosec // Redis names scripts by SHA-1
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/hmdsefi/faultline/kernel/fact"
)

// redis is the protocol RESP, in its versions 2 and 3. Replies come in the order of the commands.
type redis struct {
	asked queue // commands that are not told have no text
}

const (
	maxWord    = 48  // bytes of a key or a value
	maxCommand = 110 // bytes of a command
	maxDepth   = 16  // of arrays in arrays
	shaShown   = 8   // digits of the checksum of a script
)

func (r *redis) read(from Side, b []byte) (m fact.Message, size int) {
	v, size := readValue(b, 0)
	switch {
	case size <= 0:
		return m, size
	case from == Client:
		if m = r.asked.push(fact.Request, command(v)); m.Text != "" {
			m.Access = redisAccess(strings.ToUpper(v.items[0].text), v.items[1:])
		}
		return m, size
	case len(r.asked.requests) == 0 || v.isMessage():
		return responseTo(fact.Message{}, phrase(v.String())), size
	}
	if asked := r.asked.pop(); asked.Text != "" {
		m = responseTo(asked, phrase(v.String()))
		m.Empty = v.isEmpty() || v.text == "0" && strings.HasPrefix(asked.Text, "EVAL ")
	}
	return m, size
}

// command describes a command. It leaves out those that only set up a connection, and with them passwords.
// A script is told by its checksum, its keys and its arguments.
func command(v value) string {
	if len(v.items) == 0 {
		return ""
	}
	words := []string{strings.ToUpper(v.items[0].String())}
	for _, argument := range v.items[1:min(len(v.items), MaxText)] {
		words = append(words, argument.String())
	}
	switch name := words[0]; {
	case slices.Contains([]string{"HELLO", "AUTH", "CLIENT", "SELECT"}, name):
		return ""
	case name == "EVAL" && len(words) > 2: // a client sends the script if the server does not know its checksum
		words = append([]string{"EVAL", v.items[1].checksum()}, words[3:]...)
	case name == "EVALSHA" && len(words) > 2:
		words = append([]string{"EVAL", words[1][:min(len(words[1]), shaShown)]}, words[3:]...)
	}
	return Shorten(strings.Join(words, " "), maxCommand)
}

// value is a value of RESP.
type value struct {
	kind  byte // its first byte
	text  string
	bytes []byte  // of a string, in the buffer that it was read from
	items []value // of an array, a set, a map or a push
}

// readValue reads the first value in b. The size is as for protocol.read.
func readValue(b []byte, depth int) (v value, size int) {
	line, size := cutLine(b)
	if size == 0 {
		return v, 0
	}
	if line == "" || depth > maxDepth {
		return v, -1
	}
	v = value{kind: line[0], text: line[1:]}
	n, err := strconv.Atoi(v.text)
	switch {
	case strings.IndexByte("+-:,#(", v.kind) >= 0:
		return v, size
	case v.kind == '_', err == nil && n < 0:
		return value{kind: '_', text: "nil"}, size
	case err != nil || n > maxUnread:
		return v, -1
	case strings.IndexByte("$=!", v.kind) >= 0:
		if len(b) < size+n+len("\r\n") {
			return v, 0
		}
		v.bytes = b[size : size+n]
		v.text = Shorten(string(v.bytes[:min(n, maxWord+1)]), maxWord)
		return v, size + n + len("\r\n")
	case v.kind == '%':
		n *= 2
	case strings.IndexByte("*~>", v.kind) < 0:
		return v, -1
	}
	v.items = []value{}
	for range n {
		item, more := readValue(b[size:], depth+1)
		if more <= 0 {
			return v, more
		}
		v.items, size = append(v.items, item), size+more
	}
	return v, size
}

// checksum returns the first digits of the name under which Redis keeps a script.
func (v value) checksum() string {
	return fmt.Sprintf("%x", sha1.Sum(v.bytes))[:shaShown] //nolint:gosec // Redis names scripts by SHA-1
}

// isEmpty reports whether a value is nil, or a collection without items.
func (v value) isEmpty() bool { return v.kind == '_' || v.items != nil && len(v.items) == 0 }

// isMessage reports whether a value is a message for a subscriber, which is no reply.
func (v value) isMessage() bool {
	return len(v.items) >= 3 && slices.Contains([]string{"message", "pmessage", "smessage"}, v.items[0].text)
}

func (v value) String() string {
	switch {
	case v.items != nil:
		return fmt.Sprint(v.items[:min(len(v.items), MaxText)])
	case !isText(v.text):
		return "(binary)"
	case v.text == "":
		return `""`
	}
	return v.text
}
