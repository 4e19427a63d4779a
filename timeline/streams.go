package timeline

import (
	"github.com/hmdsefi/faultline/kernel"

	"github.com/hmdsefi/faultline/human"
)

// connection names the connection of a record.
func connection(r *kernel.Record) string {
	return "connection " + get(r, "from") + "→" + get(r, "to") + ":" + get(r, "service") + " #" + get(r, "id")
}

// left says what an end leaves behind.
func left(r *kernel.Record) string {
	text := ""
	if n := count(r, "unread"); n > 0 {
		text += ", " + human.Plural(n, "byte") + " unread"
	}
	if n := count(r, "unacked"); n > 0 {
		text += ", " + human.Plural(n, "byte") + " not acknowledged"
	}
	return text
}

// endsBadly reports whether a record says that a connection or a dial has failed,
// or that a machine's connections are in trouble.
func endsBadly(kind string) bool {
	switch kind {
	case "stream/refuse", "stream/reset", "stream/timeout", "stream/lost", "stream/trouble":
		return true
	}
	return false
}
