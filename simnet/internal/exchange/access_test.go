package exchange

import (
	"fmt"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/kernel/fact"
)

func describeAccess(a fact.Access) string {
	words := []string{map[bool]string{false: "reads", true: "changes"}[a.Changes]}
	for _, o := range a.Objects {
		words = append(words, strings.TrimSuffix(o.Name+"#"+o.Part, "#"))
	}
	return strings.Join(words, " ")
}

func TestAccessOfHTTP(t *testing.T) {
	for request, want := range map[string]string{
		"GET /blobs/a?version=2": "reads /blobs/a",
		"DELETE /blobs/a":        "changes /blobs/a",
		"POST /charge?order=2":   "changes /charge#order=2",
		"POST /orders":           "changes",
	} {
		messages := new(End).Sent([]byte(request + " HTTP/1.1\r\n\r\n"))
		if got := describeAccess(messages[0].Access); got != want {
			t.Errorf("%s: got %q, want %q", request, got, want)
		}
	}
}

// encodeCommand returns words as a command of Redis.
func encodeCommand(command string) []byte {
	words := strings.Fields(command)
	b := fmt.Appendf(nil, "*%d\r\n", len(words))
	for _, word := range words {
		b = fmt.Appendf(b, "$%d\r\n%s\r\n", len(word), word)
	}
	return b
}

func TestAccessOfRedis(t *testing.T) {
	long := strings.Repeat("k", 2*maxWord)
	for command, want := range map[string]string{
		"get " + long:                   "reads " + long,
		"SET a b":                       "changes a",
		"DEL a b":                       "changes a b",
		"MSET a 1 b 2":                  "changes a b",
		"BRPOP a b 0":                   "changes a b",
		"LMOVE a b LEFT RIGHT":          "changes a b",
		"EVALSHA 0123456789 2 a b c":    "changes a b",
		"XREAD COUNT 1 STREAMS a b 0 0": "changes a b",
		"PUBLISH news hello":            "changes",
		"EVAL script -3 a":              "changes",
		"EVAL script 99 a":              "changes a",
		"BRPOP":                         "changes",
	} {
		messages := new(Conversation).Add(Client, encodeCommand(command))
		if got := describeAccess(messages[0].Access); got != want {
			t.Errorf("%s: got %q, want %q", command, got, want)
		}
	}
}

func TestEmptyRepliesOfRedis(t *testing.T) {
	for reply, want := range map[string]bool{"$-1": true, "_": true, "*0": true, ":0": false, "$3\r\nnil": false} {
		var c Conversation
		c.Add(Client, encodeCommand("GET a"))
		if got := c.Add(Server, []byte(reply+"\r\n"))[0].Empty; got != want {
			t.Errorf("%q is empty: got %v, want %v", reply, got, want)
		}
	}
}
