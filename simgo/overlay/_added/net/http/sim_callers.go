package http

import (
	"io"
	"strconv"
	"strings"
	_ "unsafe" // for linkname
)

// See sim_callers.go in package runtime.

type simJob struct {
	callers   [12]uintptr
	goroutine struct {
		started uintptr
		ordinal uint32
	}
}

//go:linkname simNewJob runtime.simNewJob
func simNewJob() simJob

//go:linkname simWorkFor runtime.simWorkFor
func simWorkFor(simJob)

//go:linkname simRequestLine runtime.simRequestLine
func simRequestLine() uintptr

//go:linkname simReadFor runtime.simReadFor
func simReadFor(line uintptr)

//go:linkname simRoundTrip runtime.simRoundTrip
func simRoundTrip(hostAndPort string) (status int)

// simTryLater returns the response with which a fault turns a request away, or nil. It is made here and not on the
// connection, so it also works with TLS and HTTP/2.
func simTryLater(req *Request) *Response {
	if req.URL == nil {
		return nil
	}
	status := simRoundTrip(canonicalAddr(req.URL))
	if status == 0 {
		return nil
	}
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
