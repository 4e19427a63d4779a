package http

import (
	"io"
	_ "unsafe" // for linkname
)

// See sim_observe.go in package runtime.

//go:linkname simServe runtime.simServe
func simServe(client, method, target string)

//go:linkname simAfterHandler runtime.simAfterHandler
func simAfterHandler()

//go:linkname simResponse runtime.simResponse
func simResponse(ctx any, status int, holdsConnection bool) (isReleased *bool)

// simAnswered reports the result of a round trip, and returns it.
func (r *Request) simAnswered(resp *Response, err error) (*Response, error) {
	if resp == nil {
		simResponse(r.Context(), 0, false)
		return resp, err
	}
	// A decompressor and HTTP/2 both read ahead, so they can release a connection unnoticed.
	holdsConnection := resp.ProtoMajor == 1 && !resp.Uncompressed && resp.Body != NoBody &&
		resp.ContentLength != 0 && resp.StatusCode != StatusSwitchingProtocols
	if isReleased := simResponse(r.Context(), resp.StatusCode, holdsConnection); isReleased != nil {
		resp.Body = &simWatchedBody{resp.Body, resp.ContentLength, isReleased}
	}
	return resp, err
}

// simWatchedBody tells the simulator when a response body releases its connection.
type simWatchedBody struct {
	io.ReadCloser
	left       int64 // negative if the length is unknown
	isReleased *bool
}

//go:norace
func (b *simWatchedBody) Read(p []byte) (int, error) {
	n, err := b.ReadCloser.Read(p)
	if b.left -= int64(n); err != nil || b.left == 0 {
		*b.isReleased = true
	}
	return n, err
}

//go:norace
func (b *simWatchedBody) Close() error {
	*b.isReleased = true
	return b.ReadCloser.Close()
}
