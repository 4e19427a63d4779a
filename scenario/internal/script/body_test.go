package script

import (
	"bytes"
	"compress/gzip"
	"errors"
	"net/http"
	"strings"
	"testing"
)

func TestBodyIsDecodedByItsHeaders(t *testing.T) {
	var buffer bytes.Buffer
	w := gzip.NewWriter(&buffer)
	_, err := w.Write([]byte("{}"))
	if err := errors.Join(err, w.Close()); err != nil {
		t.Fatal(err)
	}
	packed := buffer.String()
	for _, c := range []struct{ header, value, body, want string }{
		{"Content-Encoding", "gzip", packed, "{}"},
		{"Content-Encoding", "gzip", "", ""},
		{"Content-Type", "application/x-gzip", packed, "{}"},
		{"Content-Type", "application/octet-stream", packed, packed},
		{"Content-Type", "application/json", "\ufeff{}", "{}"},
		{"Content-Type", "text/html; charset=utf-16", "\xff\xfe<\x00", "<"},
		{"Content-Type", "image/png", "\xff\xfe<\x00", "\xff\xfe<\x00"},
	} {
		got, err := readBody(http.Header{c.header: {c.value}}, strings.NewReader(c.body))
		if string(got) != c.want || err != nil {
			t.Errorf("%s: %s: the body is %q, %v; want %q", c.header, c.value, got, err, c.want)
		}
	}
	if _, err := readBody(http.Header{"Content-Encoding": {"gzip"}}, strings.NewReader(packed[:15])); err == nil {
		t.Error("a truncated body is no error")
	}
}
