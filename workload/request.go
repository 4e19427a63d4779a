package workload

import (
	"cmp"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/workload/internal/ops"
)

// request is a request of [HTTP] whose placeholders are not filled in yet.
type request struct {
	HTTP
	method, path, body string
	isRead             bool
	header             http.Header // the part of HTTP.Header whose placeholders the request has
	// consume reads the body of a successful response as it arrives. It may be nil.
	consume func(http.Header, io.Reader) error
}

// exchange is a request with its response.
type exchange struct {
	method, url, requestBody string

	status int // 0 without a response
	body   string
	err    error // why there is no response, or why the status confirms nothing
}

var errCallbacks = errors.New("HTTP cannot reach callback nodes; write functions that use Call.Client")

// fill returns the request with its placeholders filled in. values has each name before its value.
func (r request) fill(c Call, values ...string) request {
	pairs := []string{"{id}", c.RequestID}
	for pair := range slices.Chunk(values, 2) {
		pairs = append(pairs, "{"+pair[0]+"}", pair[1])
	}
	replace := func(text string) string {
		for pair := range slices.Chunk(pairs, 2) {
			text = strings.ReplaceAll(text, pair[0], pair[1])
		}
		return text
	}
	r.path, r.body, r.header = replace(r.path), replace(r.body), r.header.Clone()
	for _, lines := range r.header {
		for i, line := range lines {
			lines[i] = replace(line)
		}
	}
	return r
}

// has reports whether the path, the body or a header has a text.
func (r request) has(text string) bool {
	return strings.Contains(fmt.Sprintln(r.path, r.body, r.header), text)
}

// send fills in the placeholders, and sends the request.
func (r request) send(c Call, values ...string) *exchange {
	r = r.fill(c, values...)
	x := &exchange{method: r.method, url: r.origin(c.Node) + r.path, requestBody: r.body}
	if c.test == nil || c.Client.Proc != nil {
		x.err = Refused(errCallbacks)
		return x
	}
	x.err = r.roundTrip(c, x)
	if c.request.Exchange != nil {
		*c.request.Exchange = x
	}
	return x
}

// origin returns the scheme, the host and the port of a server.
func (h HTTP) origin(node string) string {
	scheme, port := "http://", 80
	if h.TLS != nil {
		scheme, port = "https://", 443
	}
	return scheme + net.JoinHostPort(node, strconv.Itoa(cmp.Or(h.Port, port)))
}

// sendAnonymous is like send for a write that has no unique value. A server can recognize its repeat only by its ID.
func (r request) sendAnonymous(c Call, values ...string) *exchange {
	if c.isDeduplicated() && !r.has("{id}") && !r.has(c.RequestID) {
		const advice = "Deduplicated repeats %q, which has nothing that identifies it; put {id} into it, or into HTTP.Header"
		return &exchange{err: Refused(fmt.Errorf(advice, r.method+" "+r.path))}
	}
	return r.send(c, values...)
}

func (c Call) isDeduplicated() bool {
	if c.test == nil {
		return false
	}
	_, is := c.test.Spec.Windows[c.request.Op.Function.Workload]
	return is
}

// failureOfDelete is like [exchange.failure] for a delete, for which the status 404 is a success. But a wrong path has that status
// too. The first run begins with the delete of something that is there, so it demands another status first.
func (x *exchange) failureOfDelete(c Call) error {
	if c.test == nil || !c.test.isBaseline {
		return x.failure(http.StatusNotFound)
	}
	deletes, name := c.test.lessons.deletes, c.request.Op.Function.Name
	if _, isRefused := errors.AsType[*ops.Refusal](x.err); !isRefused && x.status != http.StatusNotFound {
		deletes[name] = true
	}
	if x.err == nil && !deletes[name] {
		return fmt.Errorf("%w, although its target has been written; check the path of this request", x.statusError())
	}
	return x.failure(http.StatusNotFound)
}

// transportKey is the key of a transport among the connections of a client. Each identity has connections of its own.
type transportKey struct{ config *tls.Config }

// transportFor returns the transport that sends a request.
func (r request) transportFor(c Call, req *http.Request) *http.Transport {
	key := transportKey{r.TLS}
	kept, isKept := c.request.Connections.Load(key)
	if !isKept {
		kept, _ = c.request.Connections.LoadOrStore(key, &http.Transport{TLSClientConfig: r.TLS.Clone()})
	}
	if !r.isRead && isRepeatable(req) { // net/http would send it again if an old connection broke
		return &http.Transport{DisableKeepAlives: true, TLSClientConfig: r.TLS.Clone()}
	}
	return kept.(*http.Transport)
}

func (r request) roundTrip(c Call, x *exchange) error {
	req, err := http.NewRequestWithContext(c, r.method, x.url, strings.NewReader(r.body))
	if err != nil {
		return Refused(err)
	}
	if strings.HasPrefix(r.body, "{") && json.Valid([]byte(r.body)) {
		req.Header.Set("Content-Type", "application/json")
	}
	maps.Copy(req.Header, r.header)
	req.Host = cmp.Or(req.Header.Get("Host"), req.Host) // net/http ignores that header
	if r.BeforeSend != nil {
		if err := r.BeforeSend(c, req); err != nil {
			return Refused(fmt.Errorf("HTTP.BeforeSend: %w", err))
		}
	}
	resp, err := r.transportFor(c, req).RoundTrip(req)
	if ops.IsDialError(err) {
		return Refused(err)
	} else if err != nil {
		return err
	}
	if r.consume != nil && resp.StatusCode == http.StatusOK {
		x.status = resp.StatusCode
		return errors.Join(r.consume(resp.Header, resp.Body), resp.Body.Close())
	}
	body, err := io.ReadAll(resp.Body)
	if err = errors.Join(err, resp.Body.Close()); err != nil {
		return err
	}
	x.status, x.body = resp.StatusCode, string(body)
	if slices.Contains(r.Unexpected, x.status) {
		return Unexpected(x.statusError())
	}
	if x.status == http.StatusAccepted && !r.AcceptedConfirms {
		return x.failureOfAccepted(c.request.Op.Function)
	}
	return r.refusalOf(resp, x)
}

// failureOfAccepted returns the error for the status 202. It is nil for an operation whose effect nothing relies on, such as a snapshot.
func (x *exchange) failureOfAccepted(f *ops.Function) error {
	switch {
	case f.Workload != "":
		return x.statusError()
	case f.ChangesMembers:
		return fmt.Errorf("%w; that status confirms no change of the members, so let the function wait until the change is made", x.statusError())
	}
	return nil
}

// isRepeatable reports whether net/http treats a request as idempotent.
func isRepeatable(req *http.Request) bool {
	isSafe := slices.Contains([]string{http.MethodGet, http.MethodHead, http.MethodOptions, http.MethodTrace}, req.Method)
	return isSafe || req.Header["Idempotency-Key"] != nil || req.Header["X-Idempotency-Key"] != nil
}

// refusalOf returns nil unless the status of a response is a redirect or a refusal.
func (r request) refusalOf(resp *http.Response, x *exchange) error {
	switch resp.StatusCode {
	case http.StatusMovedPermanently, http.StatusTemporaryRedirect, http.StatusPermanentRedirect:
		if to, err := resp.Location(); err == nil && to.Host != resp.Request.URL.Host {
			return Redirect(to.Hostname())
		}
		return Refused(x.statusError())
	}
	if slices.Contains(r.Refusals, resp.StatusCode) {
		return Refused(x.statusError())
	}
	return nil
}

func (x *exchange) isSuccess() bool { return x.err == nil && x.status >= 200 && x.status < 300 }

// failure returns nil for a success, and for the other statuses that the caller understands.
func (x *exchange) failure(understood ...int) error {
	if x.err != nil || x.isSuccess() || slices.Contains(understood, x.status) {
		return x.err
	}
	return x.statusError()
}

func (x *exchange) statusError() error { return &ops.StatusError{Status: x.status, Text: x.response()} }

func (x *exchange) String() string { return "request:  " + x.request() + "\nresponse: " + x.response() }

func (x *exchange) request() string {
	line := x.method + " " + human.Shorten(x.url, ops.LongestText)
	if x.requestBody == "" {
		return line
	}
	return fmt.Sprintf("%s %q", line, human.Shorten(x.requestBody, ops.LongestText))
}

func (x *exchange) response() string {
	if x.status == 0 {
		return "none"
	}
	return fmt.Sprintf("%d %s %q", x.status, http.StatusText(x.status), human.Shorten(strings.TrimSpace(x.body), ops.LongestText))
}
