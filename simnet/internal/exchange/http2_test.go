package exchange_test

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/hmdsefi/faultline/simnet/internal/exchange"
)

// pipes is a listener whose connections are in memory.
type pipes chan net.Conn

func (p pipes) Accept() (net.Conn, error) {
	if c, ok := <-p; ok {
		return c, nil
	}
	return nil, net.ErrClosed
}
func (p pipes) Close() error   { return nil }
func (p pipes) Addr() net.Addr { return &net.UnixAddr{Name: "pipe"} }

// heard is a connection that both ends are followed on.
type heard struct {
	net.Conn
	mu             sync.Mutex
	client, server exchange.End
	texts          []string
}

func (h *heard) Write(b []byte) (int, error) {
	h.note(&h.client, &h.server, b)
	return h.Conn.Write(b)
}

func (h *heard) Read(b []byte) (int, error) {
	n, err := h.Conn.Read(b)
	h.note(&h.server, &h.client, b[:n])
	return n, err
}

func (h *heard) note(from, to *exchange.End, b []byte) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for len(b) > 0 { // in pieces, as a network may deliver them
		n := min(len(b), 700)
		if text := exchange.Words(from.Sent(b[:n])...); text != "" {
			h.texts = append(h.texts, text)
		}
		to.Received(b[:n])
		b = b[n:]
	}
}

// Requests and responses of HTTP/2 are told as those of HTTP/1, with headers that are packed,
// repeated and longer than a frame.
func TestHTTP2(t *testing.T) {
	var protocols http.Protocols
	protocols.SetUnencryptedHTTP2(true)
	listener := make(pipes, 1)
	server := &http.Server{Protocols: &protocols, Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if _, err := io.Copy(io.Discard, r.Body); err != nil {
			t.Error(err)
		}
		if strings.HasPrefix(r.URL.Path, "/kv.Store/") {
			w.Header().Set("Content-Type", "application/grpc")
			w.Header().Set("Trailer", "Grpc-Status, Grpc-Message")
			_, _ = w.Write(make([]byte, 10))
			w.Header().Set("Grpc-Status", "5")
			w.Header().Set("Grpc-Message", "no such key")
			return
		}
		w.WriteHeader(http.StatusTeapot)
	})}
	go func() { _ = server.Serve(listener) }()
	defer close(listener)
	conn := &heard{}
	client := http.Client{Transport: &http.Transport{Protocols: &protocols, MaxConnsPerHost: 1, DialContext: func(context.Context, string, string) (net.Conn, error) {
		ours, theirs := net.Pipe()
		conn.Conn = ours
		listener <- theirs
		return conn, nil
	}}}
	defer client.CloseIdleConnections()
	var want []string
	for n := range 50 {
		path, status := fmt.Sprintf("/a/%d?q=ä~%%", n), "418"
		if n%2 == 1 {
			path, status = "/kv.Store/Get", "gRPC status 5 no such key"
		}
		req, err := http.NewRequest(http.MethodPost, "http://n1"+path, strings.NewReader(strings.Repeat("x", 3000)))
		if err != nil {
			t.Fatal(err)
		}
		req.Header.Set("X-Long", strings.Repeat(fmt.Sprint("long ", n), 60*(n%4)))
		resp, err := client.Do(req)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := io.Copy(io.Discard, resp.Body); err != nil {
			t.Fatal(err)
		}
		_ = resp.Body.Close()
		told := "POST " + req.URL.RequestURI()
		want = append(want, told, status+" to "+told)
	}
	conn.mu.Lock()
	defer conn.mu.Unlock()
	if !slices.Equal(conn.texts, want) {
		t.Errorf("got\n%s\nwant\n%s", strings.Join(conn.texts, "\n"), strings.Join(want, "\n"))
	}
}

// Bytes that only begin like HTTP/2 are no requests, and end nothing.
func FuzzEnd(f *testing.F) {
	f.Add([]byte("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\x00\x00\x05\x01\x04\x00\x00\x00\x01\x82\x84\xff\xff\xff"))
	f.Add([]byte("\x00\x00\x00\x04\x00\x00\x00\x00\x00\x00\x00\x02\x01\x2d\x00\x00\x00\x01\x09\x3f\xe1\xff\xff\xff\x7f"))
	f.Fuzz(func(_ *testing.T, b []byte) {
		var a, z exchange.End
		for i := 0; i < len(b); i += 13 {
			part := b[i:min(i+13, len(b))]
			a.Sent(part)
			z.Received(part)
			z.Sent(part)
		}
	})
}
