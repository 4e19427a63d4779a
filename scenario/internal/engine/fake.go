package engine

import (
	"bytes"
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
)

// Fake implements scenario.Scenario.Fake.
func (s *Scenario) Fake(host string, handler http.Handler) {
	place := callerPlace()
	switch {
	case !isName(strings.ReplaceAll(host, ".", "")):
		s.mistake(place, "%q is no host name; write it like pay.example.com, without a scheme or a port", host)
	case handler == nil:
		s.mistake(place, "the fake of %s needs a handler", host)
	case s.hasFake(host):
		s.mistake(place, "%s already has a fake; serve all its routes with one http.ServeMux", host)
	}
	f := &fake{host: host, handler: handler}
	s.fakes = append(s.fakes, f)
	s.addRead(s.goAction(host, place, f.read))
}

func (s *Scenario) hasFake(host string) bool {
	return slices.ContainsFunc(s.fakes, func(f *fake) bool { return f.host == host })
}

// fake is a provider in one run.
type fake struct {
	host     string
	handler  http.Handler
	received []receivedRequest // only the simulator touches it, because two nodes use it
}

// receivedRequest is an item in the read of a fake.
type receivedRequest struct {
	Request string `json:"request"`
	Body    any    `json:"body"`
	key     string // the Idempotency-Key; may be empty
}

// addFakes adds a node for each fake, and lets the nodes of the setup trust them.
func addFakes(w *faultline.World, parts *world.World, fakes []*fake) error {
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
func (f *fake) main(*faultline.Node) {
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

func (f *fake) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	if err != nil { // a fault has cut the request off
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	if r.Method != http.MethodGet && r.Method != http.MethodHead && r.Method != http.MethodOptions {
		got := receivedRequest{r.Method + " " + r.RequestURI, decodeBody(r.Header, body), r.Header.Get("Idempotency-Key")}
		isOriginal := func(earlier receivedRequest) bool { return earlier.key == got.key && earlier.Request == got.Request }
		inSimulator(func() {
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

func (f *fake) read(*Call) (list any, err error) {
	inSimulator(func() { list, err = json.Marshal(f.received) })
	return list, err
}
