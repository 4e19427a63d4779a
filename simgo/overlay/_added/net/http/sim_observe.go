package http

import _ "unsafe" // for linkname

// See sim_observe.go in package runtime.

//go:linkname simServe runtime.simServe
func simServe(client, method, target string)

//go:linkname simAfterHandler runtime.simAfterHandler
func simAfterHandler()

//go:linkname simEndRoundTrip runtime.simEndRoundTrip
func simEndRoundTrip(status string, err error)

// simAnswered reports the result of a round trip, and returns it.
func simAnswered(resp *Response, err error) (*Response, error) {
	status := ""
	if resp != nil {
		status = resp.Status
	}
	simEndRoundTrip(status, err)
	return resp, err
}
