// Package http2 runs the contract of package clients with [golang.org/x/net/http2].
//
//nolint:staticcheck // x/net is what is tested, although net/http has taken its place
package http2

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"log"
	"math/rand/v2"
	"net"
	"net/http"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/faultline"
	clients "github.com/hmdsefi/faultline/harness-clients"
	"golang.org/x/net/http2"
)

// Library returns the HTTP/2 library, with server and client options drawn from the seed.
func Library(w *faultline.World) clients.Library {
	streams := w.Draw("streams on a connection", 1, 8)
	pings := w.Draw("pings", 0, 1) == 1
	text := fmt.Sprintf("http2 with %d streams on a connection", streams)
	if pings {
		text += ", which is closed if a ping is not answered"
	}
	return clients.Library{
		Options: text, Unlimited: pings,
		Serve: func() { serve(streams) },
		Open: func(servers []string) (clients.Client, error) {
			c := &client{servers: servers}
			c.transport = http2.Transport{AllowHTTP: true, DialTLSContext: c.dial, WriteByteTimeout: time.Second}
			if pings {
				c.transport.ReadIdleTimeout, c.transport.PingTimeout = time.Second, time.Second
			}
			return c, nil
		},
	}
}

// serve answers requests with their bodies.
func serve(streams int) {
	l, err := net.Listen("tcp", ":80")
	if err != nil {
		log.Fatal(err)
	}
	server := http2.Server{MaxConcurrentStreams: uint32(streams)}
	echo := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if err := http.NewResponseController(w).Flush(); err != nil {
			return
		}
		_, _ = io.Copy(w, r.Body)
	})
	for {
		conn, err := l.Accept()
		if err != nil {
			log.Fatal(err)
		}
		go server.ServeConn(conn, &http2.ServeConnOpts{Handler: echo})
	}
}

type client struct {
	transport http2.Transport
	servers   []string
}

// dial connects to a server that answers.
func (c *client) dial(ctx context.Context, _, _ string, _ *tls.Config) (net.Conn, error) {
	dialer := net.Dialer{Timeout: 100 * time.Millisecond}
	var errs []error
	for _, i := range rand.Perm(len(c.servers)) {
		conn, err := dialer.DialContext(ctx, "tcp", c.servers[i]+":80")
		if err == nil {
			return conn, nil
		}
		errs = append(errs, err)
	}
	return nil, errors.Join(errs...)
}

// Call implements [clients.Client]. A call without a time limit asks for a tunnel, as a
// WebSocket does.
func (c *client) Call(ctx context.Context, text string) (string, error) {
	method := http.MethodPost
	_, limited := ctx.Deadline()
	if !limited {
		method = http.MethodConnect
	}
	req, err := http.NewRequestWithContext(ctx, method, "http://service/", strings.NewReader(text))
	if err != nil {
		return "", err
	}
	if !limited {
		req.Header.Set(":protocol", "websocket")
	}
	resp, err := c.transport.RoundTrip(req)
	if err != nil {
		return "", err
	}
	answer, err := io.ReadAll(resp.Body)
	return string(answer), errors.Join(err, resp.Body.Close())
}

// Close implements [clients.Client]. Calls that are on their way keep their connections.
func (c *client) Close() error {
	c.transport.CloseIdleConnections()
	return nil
}
