package exchange_test

import (
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/simnet/internal/exchange"
)

func TestRequestAndAnswer(t *testing.T) {
	var client, server exchange.End
	for _, c := range []struct{ request, told, response, toldResponse string }{
		{"GET /a?b=1 HTTP/1.1\r\nHost: n1\r\n\r\n", "GET /a?b=1", "HTTP/1.1 404 Not Found\r\n\r\n", "404 Not Found to GET /a?b=1"},
		{"POST /b HTTP/1.0\r\n\r\nbody", "POST /b", "HTTP/1.0 200 OK\r\n\r\n", "200 OK to POST /b"},
	} {
		if got := exchange.Words(client.Sent([]byte(c.request))...); got != c.told {
			t.Errorf("request: got %q, want %q", got, c.told)
		}
		server.Received([]byte(c.request))
		if got := exchange.Words(server.Sent([]byte(c.response))...); got != c.toldResponse {
			t.Errorf("response: got %q, want %q", got, c.toldResponse)
		}
	}
}

// Other bytes are nobody's request, also if they begin like one.
func TestOtherBytes(t *testing.T) {
	for _, b := range []string{"", "G", "GET ", "GET / SMTP", "POST it here\r\n", "HTTP/1.1 200", "HTTP/2 200 OK\r\n", "\x16\x03\x01\x00"} {
		var e exchange.End
		if got := exchange.Words(e.Sent([]byte(b))...); got != "" {
			t.Errorf("%q is told as %q", b, got)
		}
	}
}

func TestLongPath(t *testing.T) {
	var e exchange.End
	got := exchange.Words(e.Sent([]byte("GET /" + strings.Repeat("ä", 1000) + " HTTP/1.1\r\n"))...)
	if len(got) > exchange.MaxText+len("…") || !strings.HasSuffix(got, "ä…") {
		t.Errorf("got %d bytes: %q", len(got), got)
	}
	if got := exchange.Words(e.Sent([]byte("GET /" + strings.Repeat("a", 1000)))...); len(got) != exchange.MaxText+len("…") {
		t.Errorf("without the end of the line: got %d bytes: %q", len(got), got)
	}
}

// Equal requests are different exchanges, and an interim status answers neither of them.
func TestResponseHasTheExchangeOfItsRequest(t *testing.T) {
	var client, server exchange.End
	var previous uint64
	for range 2 {
		b := []byte("PUT /a HTTP/1.1\r\n\r\n")
		request := client.Sent(b)[0]
		server.Received(b)
		interim := server.Sent([]byte("HTTP/1.1 100 Continue\r\n\r\n"))
		response := server.Sent([]byte("HTTP/1.1 200 OK\r\n\r\n"))[0]
		if len(interim) > 0 || response.Exchange != request.Exchange || request.Exchange == previous {
			t.Errorf("after exchange %d, %+v gets %+v and %+v", previous, request, interim, response)
		}
		previous = request.Exchange
	}
}
