package artifact

import (
	"encoding/base64"
	"unicode/utf8"
)

const requestsFormat = "faultline/requests"

const (
	// MaxBody is how many bytes of a body an [Exchange] keeps.
	MaxBody = 64 << 10
	// MaxExchanges is how many exchanges of a run are kept. A longer run loses those in the middle.
	MaxExchanges = 200
)

// Exchange is a request that the client of a scenario has sent, with its response.
type Exchange struct {
	Name   string   `json:"name"`           // the name of the step or the read
	IsRead bool     `json:"read,omitzero"`  // it is a read, and not a step
	Sent   Duration `json:"sent"`           // in virtual time
	Ended  Duration `json:"ended,omitzero"` // 0 if the run ended first

	// Repeats counts the equal reads that got the same status and body before the next step.
	Repeats int `json:"repeats,omitzero"`
	// Gap counts the exchanges that are left out before this exchange, see [MaxExchanges].
	Gap int `json:"gap,omitzero"`

	Method  string  `json:"method,omitempty"` // empty if the step is a Go function
	URL     string  `json:"url,omitempty"`    // has the host's name in the simulation
	Request Payload `json:"request,omitzero"`
	Curl    string  `json:"curl,omitempty"` // sends it to $BASE_URL; empty if its body was cut

	Status   int     `json:"status,omitzero"` // 0 without an HTTP response
	Response Payload `json:"response,omitzero"`
	Error    string  `json:"error,omitempty"` // why there is no response
}

// Payload is the header and the body of a request or a response.
type Payload struct {
	Header   []string `json:"header,omitempty"` // sorted lines, such as "Accept: text/plain"
	Body     string   `json:"body,omitempty"`
	IsBase64 bool     `json:"base64,omitzero"` // Body is encoded, because it is not UTF-8
	Cut      int      `json:"cut,omitzero"`    // how many bytes are missing at the end of Body
}

// SetBody keeps up to [MaxBody] bytes of a body.
func (p *Payload) SetBody(body []byte) {
	end := min(len(body), MaxBody)
	for end < len(body) && end > MaxBody-utf8.UTFMax && !utf8.RuneStart(body[end]) {
		end--
	}
	p.Body, p.IsBase64, p.Cut = string(body[:end]), !utf8.Valid(body[:end]), len(body)-end
	if p.IsBase64 {
		p.Body = base64.StdEncoding.EncodeToString(body[:end])
	}
}

// EncodeExchanges returns the content of [RequestsFile].
func EncodeExchanges(list []Exchange) []byte { return encodeRows(requestsFormat, list) }
