package script

import (
	"bytes"
	"cmp"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/internal/runner/authority"
	"github.com/hmdsefi/faultline/internal/runner/world"
	"github.com/hmdsefi/faultline/internal/runner/world/image"
	"github.com/hmdsefi/faultline/scenario/internal/state"
	"github.com/hmdsefi/faultline/scenario/internal/system"
)

// Fake implements scenario.Scenario.Fake.
func (s *Scenario) Fake(host string, handler http.Handler) {
	place := callerPlace()
	switch {
	case !IsName(strings.ReplaceAll(host, ".", "")):
		s.mistake(place, "%q is no host name; write it like pay.example.com, without a scheme or a port", host)
	case handler == nil:
		s.mistake(place, "the fake of %s needs a handler", host)
	case s.HasFake(host):
		s.mistake(place, "%s already has a fake; serve all its routes with one http.ServeMux", host)
	}
	f := &Fake{host: host, handler: handler, of: s}
	s.Fakes = append(s.Fakes, f)
	s.addRead(Action{Name: host, Place: place, Fake: f, Do: func(*Call) *Answer { return answerOf(f.read()) }})
}

// IdempotencyKey implements scenario.Scenario.IdempotencyKey.
func (s *Scenario) IdempotencyKey(name string) {
	if name == "" || strings.ContainsAny(name, ": ") {
		s.mistake(callerPlace(), "%q cannot name an idempotency key; write only the name of the header or the field, "+
			`such as "Request-Id"`, name)
	}
	s.keyNames = append(s.keyNames, name)
}

// HasFake reports whether a host has a fake.
func (s *Scenario) HasFake(host string) bool {
	return slices.ContainsFunc(s.Fakes, func(f *Fake) bool { return f.host == host })
}

// Fake is a provider in one run.
type Fake struct {
	of       *Scenario
	host     string
	handler  http.Handler
	received []receivedRequest // only the simulator touches it, because two nodes use it
}

// receivedRequest is an item in the read of a fake.
type receivedRequest struct {
	Request string `json:"request"`
	Body    any    `json:"body"`
	key     string // the idempotency key; may be empty
}

// AddFakes adds a node for each fake, and lets the nodes of the setup trust them.
func AddFakes(w *faultline.World, parts *world.World, fakes []*Fake) error {
	if len(fakes) == 0 {
		return nil
	}
	trust, err := image.File("/etc/ssl/certs/faultline.pem", authority.PEM())
	for _, m := range parts.Machines.All() {
		if m != nil && m.Disk != nil {
			err = errors.Join(err, trust.Write(m.Disk))
		}
	}
	for _, f := range fakes {
		service := faultline.Service{Main: f.main, Faults: fault.Dependency(f.host).Without(fault.Kill, fault.PowerLoss)}
		w.NeverRestart(w.AddService(f.host, func() (faultline.Service, error) { return service, nil }))
	}
	if parts.Programs.Any() {
		parts.Programs.Files.HideCertificates = true
	}
	return err
}

// main speaks only HTTP/1.1, so a fault on a connection strikes one request.
func (f *Fake) main(*faultline.Node) {
	plain, plainErr := net.Listen("tcp", ":80")
	secure, secureErr := tls.Listen("tcp", ":443", authority.ServerConfig(f.host))
	err := errors.Join(plainErr, secureErr)
	if err == nil {
		ended := make(chan error)
		for _, listener := range []net.Listener{plain, secure} {
			go func() { ended <- http.Serve(listener, f) }()
		}
		err = <-ended
	}
	panic(fmt.Errorf("scenario: the fake of %s: %w", f.host, err))
}

// ServeHTTP records a request that changes something, and passes each request to the user's handler.
func (f *Fake) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	if err != nil { // a fault has cut the request off
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	if r.Method != http.MethodGet && r.Method != http.MethodHead && r.Method != http.MethodOptions {
		plain, err := readBody(r.Header, bytes.NewReader(body))
		if err != nil || len(plain) > LargestAnswer { // the handler decides what such a request means
			plain = body
		}
		got := receivedRequest{r.Method + " " + r.RequestURI, decodeBody(r.Header, plain), f.keyOf(r, plain)}
		isOriginal := func(earlier receivedRequest) bool { return earlier.key == got.key && earlier.Request == got.Request }
		system.InSimulator(func() {
			if got.key == "" || !slices.ContainsFunc(f.received, isOriginal) {
				f.received = append(f.received, got)
			}
		})
	}
	r.Body = io.NopCloser(bytes.NewReader(body))
	f.handler.ServeHTTP(w, r)
}

// decodeBody returns a body in a form whose fields are compared one by one.
func decodeBody(header http.Header, body []byte) any {
	if json.Valid(body) {
		return json.RawMessage(body)
	}
	if form, err := url.ParseQuery(string(body)); err == nil && strings.HasPrefix(header.Get("Content-Type"), formType) {
		return form
	}
	return string(body)
}

func (f *Fake) read() (list any, err error) {
	system.InSimulator(func() { list, err = json.Marshal(f.received) })
	return list, err
}

// keyOf returns the idempotency key of a request, or "".
func (f *Fake) keyOf(r *http.Request, body []byte) string {
	key := r.Header.Get("Idempotency-Key")
	form, _ := decodeBody(r.Header, body).(url.Values)
	for _, name := range f.of.keyNames {
		inJSON, _ := state.Find(state.Parse(body), name)
		key = cmp.Or(key, r.Header.Get(name), inJSON, form.Get(name), r.URL.Query().Get(name))
	}
	return key
}

// routeOf returns the host and the path of a request such as "POST /charges?mode=test".
func (f *Fake) routeOf(request string) string {
	_, target, _ := strings.Cut(request, " ")
	path, _, _ := strings.Cut(target, "?")
	return f.host + path
}

// ByRoute splits the result of [Fake.read] into a list for each route. A named route also has the
// paths below it. A known route also has the paths that differ from it only in their numbers.
func (f *Fake) ByRoute(list []byte, known, named []string) state.Routes {
	routes := state.Routes{}
	items, _ := state.Parse(list).([]any)
	for _, item := range items {
		request, _ := state.Find(item, "request")
		own, route := f.routeOf(request), f.host
		isAbove := func(name string) bool {
			return name != f.host && strings.HasPrefix(own+"/", strings.TrimSuffix(name, "/")+"/")
		}
		isAlike := func(other string) bool { return strings.HasPrefix(other, f.host+"/") && state.SameOutline(own, other) }
		if i := slices.IndexFunc(named, isAbove); i >= 0 {
			route = named[i]
		} else if i := slices.IndexFunc(known, isAlike); i >= 0 {
			route = known[i]
		}
		routes.Add(strings.TrimPrefix(route, f.host), item)
	}
	return routes
}

// UsedRoutes returns the routes of all requests that the fakes have received.
func (s *Scenario) UsedRoutes() (routes []string) {
	system.InSimulator(func() {
		for _, f := range s.Fakes {
			for _, got := range f.received {
				routes = append(routes, f.routeOf(got.Request))
			}
		}
	})
	return routes
}
