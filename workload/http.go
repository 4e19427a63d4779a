package workload

import (
	"cmp"
	"crypto/tls"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/workload/internal/layout"
)

// HTTP makes workloads for servers that speak HTTP. Its methods take one request for each function:
//
//	"PUT /kv/{key}"
//	"POST /set?key={key}&value={value}"
//	`POST /key {"{key}": "{value}"}`
//
// A request has a method, a path and an optional body. If it writes a value and has no {value}, the value is its body.
// Each request can also have {id}, which is [Call.RequestID]. Any placeholder can stand in a header instead.
//
// A status from 200 to 299 is a success, except for 202. The statuses 301, 307 and 308 are a [Redirect]. Other statuses are unknown
// outcomes, unless they are among the Refusals, or a method gives them a meaning.
//
// A response can be JSON or text, and must show values as they were sent. The first run learns where they stand in it. From then on,
// whatever stands in that place is the value, and a success without that place fails the run. If the first run cannot tell, as for
// values in base64, it stops the test. Replace that function of the returned workload.
type HTTP struct {
	// Port is the port of every server. 0 means 80, or 443 with TLS.
	Port int
	// TLS makes the requests use HTTPS, unless it is nil. For a certificate that the system makes while it runs, set
	// GetClientCertificate. For a server whose authority is not known before the run, set InsecureSkipVerify.
	TLS *tls.Config
	// Refusals are the statuses that promise that the request has had no effect, such as 421.
	Refusals []int
	// Unexpected are the statuses that fail the run, whatever the faults are, such as 500. See the function [Unexpected].
	Unexpected []int
	// AcceptedConfirms says that the status 202 confirms a write, or a change of the members. HTTP itself
	// lets a server drop a request that it has accepted.
	AcceptedConfirms bool
	// Header is added to every request. A header with a placeholder, such as "Last-Event-ID: {after}", is added only to the requests
	// that can have that placeholder. Without a Content-Type, a body that is a JSON object gets application/json.
	Header http.Header
	// BeforeSend can change each request just before it is sent, such as to add a token or a signature. r.GetBody returns
	// a copy of the body. After an error the request is not sent, and counts as refused. It may be nil.
	BeforeSend func(c Call, r *http.Request) error
}

func isNoError(status int) bool { return status < 300 || status > 599 }

// conflicts are the statuses that say that a condition does not hold.
var conflicts = []int{http.StatusConflict, http.StatusPreconditionFailed, http.StatusLocked}

// Keys returns a key-value store. The optional requests are for Delete and then for CompareAndSwap, and "" leaves one out.
// The requests can have {key}, {value} and {old}. get may return the whole store, so it needs no {key}.
//
// The status 404 means that the key has no value. A swap that finds another value must respond with 404, 409, 412 or 423. Only a
// response like the one that the first run has seen means that the swap has lost.
func (h HTTP) Keys(put, get string, optional ...string) Keys {
	p := h.parser("HTTP.Keys")
	putRequest, getRequest := p.write(put, "key", "value"), p.read(get, "key")
	k := Keys{
		Put: func(c Call, key, value string) error { return putRequest.send(c, "key", key, "value", value).failure() },
		Get: getRequest.readValue,
	}
	if len(optional) > 2 {
		p.fail(fmt.Errorf("it has %d requests; pass put, get, delete and compare-and-swap at most", 2+len(optional)))
	}
	if len(optional) > 0 && optional[0] != "" {
		request := p.write(optional[0], "key")
		k.Delete = func(c Call, key string) error { return request.sendAnonymous(c, "key", key).failureOfDelete(c) }
	}
	if len(optional) > 1 && optional[1] != "" {
		request := p.write(optional[1], "key", "old", "value")
		k.CompareAndSwap = func(c Call, key, old, value string) (bool, error) {
			x := request.send(c, "key", key, "old", old, "value", value)
			if x.isConflict() && c.hasSeenConflict(x.gist(), "false") {
				return false, nil
			}
			return x.isSuccess(), x.failure()
		}
	}
	k.source = p.source
	return k
}

// Counter returns a counter. The status 404 means 0.
func (h HTTP) Counter(increment, get string) Counter {
	p := h.parser("HTTP.Counter")
	incrementRequest, getRequest := p.write(increment), p.read(get)
	return Counter{
		Increment: func(c Call) error { return incrementRequest.sendAnonymous(c).failure() },
		Get:       getRequest.readNumber,
		source:    p.source,
	}
}

// Log returns a log. In the request add, {value} is the entry. The status 404 means that the log is empty.
func (h HTTP) Log(add, read string) Log {
	p := h.parser("HTTP.Log")
	appendRequest, readRequest := p.write(add, "value"), p.read(read)
	return Log{
		Append: func(c Call, entry string) error { return appendRequest.send(c, "value", entry).failure() },
		Read:   func(c Call) ([]string, error) { return readRequest.read(c, layout.List, "") },
		source: p.source,
	}
}

// Queue returns a queue. In the request put, {value} is the item. The status 404 means that the queue is empty.
func (h HTTP) Queue(put, take string) Queue {
	p := h.parser("HTTP.Queue")
	putRequest, takeRequest := p.write(put, "value"), p.write(take)
	return Queue{
		Put:    func(c Call, item string) error { return putRequest.send(c, "value", item).failure() },
		Take:   func(c Call) (string, error) { return takeRequest.readValue(c, "") },
		source: p.source,
	}
}

// Set returns a set. In the requests add and remove, {value} is the member. remove may be "". The status 404 means that the member
// is not there, or that the page is empty.
//
// If list has {after}, that is the last member of the previous page, or empty for the first page. An empty page then ends the listing.
// After a cursor, a 404 is an empty page only if it is like the one that has ended a listing of the first run. Any other 404 is an error,
// such as for a cursor that has been removed. For any other kind of cursor, replace List.
func (h HTTP) Set(add, list, remove string) Set {
	p := h.parser("HTTP.Set")
	addRequest, listRequest := p.write(add, "value"), p.read(list, "after")
	hasPages := listRequest.has("{after}")
	s := Set{
		Add: func(c Call, member string) error { return addRequest.send(c, "value", member).failure() },
		List: func(c Call, after string) (members []string, next string, err error) {
			if members, err = listRequest.readPage(c, after); len(members) > 0 && hasPages {
				next = members[len(members)-1]
			}
			return members, next, err
		},
	}
	if remove != "" {
		request := p.write(remove, "value")
		s.Remove = func(c Call, member string) error {
			return request.send(c, "value", member).failureOfDelete(c)
		}
	}
	s.source = p.source
	return s
}

// Lock returns a lock without tokens. In the requests, {value} is the owner. holder may be "".
//
// The statuses 409, 412 and 423 mean that another owner holds the lock. The status 404 means that the lock is free. Such a
// response is a successful release only if the first run has seen it for an owner that does not hold the lock.
func (h HTTP) Lock(acquire, release, holder string) Lock {
	p := h.parser("HTTP.Lock")
	acquireRequest, releaseRequest := p.write(acquire, "value"), p.write(release, "value")
	l := Lock{
		Acquire: func(c Call, owner string) (int64, error) {
			r := acquireRequest.send(c, "value", owner)
			if slices.Contains(conflicts, r.status) {
				return 0, Refused(r.failure())
			}
			return 0, r.failure()
		},
		Release: func(c Call, owner string) error {
			x := releaseRequest.send(c, "value", owner)
			if x.isConflict() && c.hasSeenConflict(x.gist()) {
				return nil
			}
			return x.failure()
		},
	}
	if holder != "" {
		request := p.read(holder)
		l.Holder = func(c Call) (string, int64, error) {
			owner, err := request.readValue(c, "")
			return owner, 0, err
		}
	}
	l.source = p.source
	return l
}

// Send sends a request to c.Node, and returns the body of a successful response. It is for
// your own functions, such as those of [Admin] and [Options.State]:
//
//	Do: func(c workload.Call, target string) error {
//		_, err := api.Send(c, "POST /transfer/"+target)
//		return err
//	},
func (h HTTP) Send(c Call, request string) (body string, err error) {
	r, err := h.split(request)
	if err != nil {
		return "", Refused(fmt.Errorf("HTTP.Send: %w", err))
	}
	response := r.send(c)
	return response.body, response.failure()
}

// source says what a method of [HTTP] has made a workload from. It is zero for other workloads.
type source struct {
	requests string
	mistake  error // the first one in the arguments
}

// parser reads the requests of one workload.
type parser struct {
	HTTP
	source
	method string
}

func (h HTTP) parser(method string) *parser { return &parser{HTTP: h, method: method} }

func (p *parser) fail(err error) { p.mistake = cmp.Or(p.mistake, fmt.Errorf("%s: %w", p.method, err)) }

var placeholder = regexp.MustCompile(`\{([A-Za-z][\w-]*)\}`)

// allPlaceholders are the placeholders other than {id}. No request has those of two rows.
var allPlaceholders = [][]string{{"key", "old", "value"}, {"key", "value", "seconds"}, {"from", "after"}, {"server"}}

// unknownPlaceholder returns the first placeholder of a text that is not allowed, or "".
func unknownPlaceholder(text string, allowed []string) string {
	for _, found := range placeholder.FindAllStringSubmatch(text, -1) {
		if !slices.Contains(allowed, found[1]) && found[1] != "id" {
			return found[0]
		}
	}
	return ""
}

// headerFor returns the headers of a request that can have some placeholders.
func (h HTTP) headerFor(allowed []string) (http.Header, error) {
	header := http.Header{}
	for _, name := range slices.Sorted(maps.Keys(h.Header)) {
		for _, line := range h.Header[name] {
			fits := func(names []string) bool { return unknownPlaceholder(line, names) == "" }
			if fits(allowed) {
				header.Add(name, line)
			} else if !slices.ContainsFunc(allPlaceholders, fits) {
				return nil, fmt.Errorf("no request can fill in the header %q of HTTP.Header; it can have {id}, and either {key}, {old} and {value}, "+
					"or {from} and {after}, or {server}", name+": "+line)
			}
		}
	}
	return header, nil
}

// read returns a request that changes nothing. It may have some placeholders.
func (p *parser) read(text string, allowed ...string) request {
	p.requests += text + "\n"
	r, err := p.split(text, allowed...)
	if err != nil {
		p.fail(err)
	}
	if unknown := unknownPlaceholder(text, allowed); unknown != "" {
		p.fail(fmt.Errorf("the request %q has the unknown placeholder %s; %s", text, unknown, describePlaceholders(allowed)))
	}
	r.isRead = true
	return r
}

// write returns a request that must have some placeholders. The value can be its body instead.
func (p *parser) write(text string, needed ...string) request {
	r := p.read(text, needed...)
	r.isRead = false
	for _, name := range needed {
		switch {
		case r.has("{" + name + "}"):
		case name == "value" && r.body == "":
			r.body = "{value}"
		default:
			p.fail(fmt.Errorf("the request %q lacks {%s}; put it into the path, the body or a header", text, name))
		}
	}
	return r
}

func describePlaceholders(names []string) string {
	if len(names) == 0 {
		return "it can have none"
	}
	return "it can have {" + strings.Join(names, "}, {") + "}"
}

var errNoRequest = errors.New(`write a method, a path and an optional body, such as "PUT /kv/{key}"`)

// split divides the text of a request, which can have some placeholders.
func (h HTTP) split(text string, allowed ...string) (request, error) {
	method, rest, _ := strings.Cut(text, " ")
	path, body, _ := strings.Cut(rest, " ")
	switch {
	case h.Port < 0 || h.Port > 65535:
		return request{}, fmt.Errorf("HTTP.Port is %d; use 1 to 65535", h.Port)
	case slices.ContainsFunc(h.Refusals, isNoError):
		return request{}, fmt.Errorf("HTTP.Refusals is %v; use statuses from 300 to 599", h.Refusals)
	case slices.ContainsFunc(h.Unexpected, isNoError):
		return request{}, fmt.Errorf("HTTP.Unexpected is %v; use statuses from 300 to 599", h.Unexpected)
	case method == "" || strings.Trim(method, "ABCDEFGHIJKLMNOPQRSTUVWXYZ") != "" || !strings.HasPrefix(path, "/"):
		return request{}, fmt.Errorf("%q is not a request; %w", text, errNoRequest)
	}
	header, err := h.headerFor(allowed)
	return request{HTTP: h, method: method, path: path, body: body, header: header}, err
}
