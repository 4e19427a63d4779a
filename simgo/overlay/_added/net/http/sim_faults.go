package http

import (
	"io"
	"strconv"
	"strings"
	_ "unsafe" // for linkname
)

// Some faults strike here and not on the connection, so that they also work with TLS and HTTP/2.

//go:linkname simRoundTrip runtime.simRoundTrip
func simRoundTrip(hostAndPort, method, target string, isFramed bool) (status, cutAfter int)

// simStrike announces a request. It makes the round trip if a fault strikes, and otherwise returns two nils.
func (t *Transport) simStrike(req *Request) (*Response, error) {
	if req.URL == nil {
		return nil, nil
	}
	isFramed := req.URL.Scheme == "https" || t.Protocols != nil && t.Protocols.UnencryptedHTTP2()
	target := req.URL.Path
	if req.URL.RawQuery != "" {
		target += "?" + req.URL.RawQuery
	}
	status, cutAfter := simRoundTrip(canonicalAddr(req.URL), req.Method, target, isFramed)
	if status != 0 {
		return simTryLater(req, status), nil
	}
	if cutAfter == 0 {
		return nil, nil
	}
	resp, err := t.roundTrip(req)
	if err == nil && resp.ContentLength != 0 && resp.StatusCode != StatusSwitchingProtocols {
		body := &simCutBody{ReadCloser: resp.Body, left: int64(cutAfter)}
		if cutAfter < 0 && resp.ContentLength > 0 {
			body.left = resp.ContentLength / 2
		}
		resp.Body = body
	}
	return resp, err
}

// simCutBody is a body whose connection ends early.
type simCutBody struct {
	io.ReadCloser
	left  int64 // bytes until then; negative for half of the first read
	isCut bool
}

func (b *simCutBody) Read(p []byte) (int, error) {
	if b.isCut {
		return 0, io.ErrUnexpectedEOF
	}
	n, err := b.ReadCloser.Read(p)
	if n == 0 {
		return 0, err
	}
	if b.left < 0 {
		b.left = int64(n / 2)
	}
	if int64(n) <= b.left {
		b.left -= int64(n)
		return n, err
	}
	b.isCut = true
	clear(p[b.left:n])
	b.Close()
	return int(b.left), io.ErrUnexpectedEOF
}

// simTryLater returns the response with which a fault turns a request away.
func simTryLater(req *Request, status int) *Response {
	if req.Body != nil {
		io.Copy(io.Discard, req.Body)
		req.Body.Close()
	}
	contentType, body := "text/plain; charset=utf-8", StatusText(status)+"\n"
	if req.Header.Get("X-Amz-Content-Sha256") != "" { // only S3 has this header
		contentType = "application/xml"
		body = "<Error><Code>SlowDown</Code><Message>Please reduce your request rate.</Message></Error>"
	}
	if req.Method == MethodHead {
		body = ""
	}
	return &Response{
		Status:        strconv.Itoa(status) + " " + StatusText(status),
		StatusCode:    status,
		Proto:         "HTTP/1.1",
		ProtoMajor:    1,
		ProtoMinor:    1,
		Header:        Header{"Content-Type": {contentType}, "Retry-After": {"1"}},
		Body:          io.NopCloser(strings.NewReader(body)),
		ContentLength: int64(len(body)),
		Request:       req,
	}
}
