package exchange_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/simnet/internal/exchange"
)

// resp returns a command as a client of Redis sends it.
func resp(words ...string) string {
	text := fmt.Sprintf("*%d\r\n", len(words))
	for _, word := range words {
		text += fmt.Sprintf("$%d\r\n%s\r\n", len(word), word)
	}
	return text
}

// follow returns what is told of the turns of a client and a server, whose bytes come in pieces of that size.
func follow(turns []string, piece int) (told []string) {
	var c exchange.Conversation
	for i, turn := range turns {
		for part := range slices.Chunk([]byte(turn), piece) {
			for _, m := range c.Add(exchange.Side(i%2), part) {
				told = append(told, exchange.Words(m))
			}
		}
	}
	return told
}

func TestConversations(t *testing.T) {
	for name, c := range map[string]struct{ turns, want []string }{
		"redis": {
			[]string{
				resp("hello", "3", "auth", "default", "secret"), "%1\r\n+proto\r\n:3\r\n",
				resp("rpush", "tasks", "a; b") + resp("GET", "k"), ":1\r\n$-1\r\n",
				resp("BRPOP", "tasks", "0"), resp("tasks", "\x00\r\n"),
				resp("EVALSHA", "e0e1f9fabfc9d4800c877a703b823ac0578ff8db", "1", "k"), "-NOSCRIPT no script\r\n",
				resp("EVAL", "return 1", "1", "k"), ":1\r\n",
			},
			[]string{
				"RPUSH tasks a; b", "GET k", "RPUSH tasks a; b → 1", "GET k → nil",
				"BRPOP tasks 0", "BRPOP tasks 0 → [tasks (binary)]",
				"EVAL e0e1f9fa k", "EVAL e0e1f9fa k → NOSCRIPT no script", "EVAL e0e1f9fa k", "EVAL e0e1f9fa k → 1",
			},
		},
		"a message for a subscriber is no reply": {
			[]string{resp("PING"), resp("message", "news", "hi") + "+PONG\r\n"},
			[]string{"PING", "→ [message news hi]", "PING → PONG"},
		},
		"smtp": {
			[]string{
				"", "220 post\r\n", "EHLO app\r\n", "250-post\r\n250 AUTH LOGIN\r\n", "AUTH LOGIN\r\n", "334 x\r\n", "c2VjcmV0\r\n", "535 no\r\n",
				"MAIL FROM:<app@x>\r\n", "250 ok\r\n", "RCPT TO:<eve@x>\r\n", "250 ok\r\n", "DATA\r\n", "354 go on\r\n",
				"Subject: Welcome\r\n\r\nSubject: not this\r\n.\r\n", "250 queued\r\n", "STARTTLS\r\n", "220 go on\r\n", "\x16\x03\n", "550 noise\n",
			},
			[]string{"AUTH → 535 no", "mail to eve@x: Welcome", "mail to eve@x: Welcome → 250 queued"},
		},
		"lines":  {[]string{"letter 7\n", "ok\nbye\n"}, []string{`"letter 7"`, `"letter 7" → "ok"`, `→ "bye"`}},
		"http":   {[]string{"GET / HTTP/1.1\r\nHost: a\r\n\r\n", "HTTP/1.1 200 OK\r\n\r\n"}, nil},
		"binary": {[]string{"\x00\x00\x00\x08user\nname\n", "text\n"}, nil},
	} {
		for _, piece := range []int{1, 7, 1000} {
			if got := follow(c.turns, piece); !slices.Equal(got, c.want) {
				t.Errorf("%s in pieces of %d bytes:\ngot  %q\nwant %q", name, piece, got, c.want)
			}
		}
	}
}

func TestBody(t *testing.T) {
	for message, want := range map[string]string{
		"POST /a HTTP/1.1\r\nContent-Length: 12\r\n\r\n{\"id\":\n  7}\n": `{"id": 7}`,
		"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nok":   "",
		"HTTP/1.1 200 OK\r\nContent-Length: 6\r\n\r\n<html>":             "",
		"PUT /a HTTP/1.1\r\nContent-Length: 2\r\n\r\n\x00\x01":           "",
	} {
		if got := exchange.Body([]byte(message)); got != want {
			t.Errorf("the body of %q is told as %q, want %q", message, got, want)
		}
	}
}

// Malformed messages end the decoding, and nothing else.
func FuzzConversation(f *testing.F) {
	f.Add("*2\r\n$-5\r\n*99999999999\r\n", "%1\r\n")
	f.Add("", "220 x\r\n354\r\n\r\n")
	f.Fuzz(func(t *testing.T, client, server string) {
		for _, text := range follow([]string{client, server, client, server}, 5) {
			if strings.Contains(text, "\n") {
				t.Errorf("%q is not one line", text)
			}
		}
	})
}
