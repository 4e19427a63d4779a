package feed

import (
	"encoding/base64"
	"net/http"
	"testing"
)

func TestRequestsAreThoseOfABrowser(t *testing.T) {
	prepared := func(header http.Header) http.Header {
		Prepare(&http.Request{Header: header}, "")
		return header
	}
	if got := prepared(http.Header{}).Get("Accept"); got != "text/event-stream" {
		t.Errorf("the header Accept is %q", got)
	}
	key := func() string { return prepared(http.Header{"Upgrade": {"websocket"}}).Get("Sec-WebSocket-Key") }
	first, second := key(), key()
	if decoded, _ := base64.StdEncoding.DecodeString(first); len(decoded) != 16 || first == second {
		t.Errorf("two WebSockets have the keys %q and %q", first, second)
	}
}
