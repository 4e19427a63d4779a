package script

import (
	"cmp"
	"crypto/sha256"
	"crypto/tls"
	"fmt"
	"io"
	"maps"
	"mime/multipart"
	"net/http"
	"net/textproto"
	"net/url"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/scenario/internal/judge"
)

const formType = "application/x-www-form-urlencoded"

// request is an HTTP request with placeholders for values.
type request struct {
	api            *API
	place          string
	method, target string
	header         http.Header
	body           func(filler) string
	isRead         bool
}

func (r *request) action() Action {
	return Action{Name: r.method + " " + r.target, Place: r.place, Do: r.send, API: r.api, request: r}
}

func (r *request) setBody(body string) {
	if looksLikeJSON(body) && r.header["Content-Type"] == nil {
		r.header.Set("Content-Type", "application/json")
	}
	r.body = func(f filler) string { return f.fill(body, escaperFor(r.header.Get("Content-Type"))) }
}

func (r *request) send(c *Call) *Answer {
	address, advice := r.address(c)
	req, err := r.build(c, address)
	if err != nil {
		return Failed(judge.AnError, err.Error())
	}
	response, err := roundTrip(c, req)
	if err != nil {
		return Failed(judge.NoAnswer, err.Error()).as(disconnected)
	}
	defer func() { _ = response.Body.Close() }()
	c.hasBegun.Store(true)
	body, err := readBody(response.Header, response.Body)
	if err != nil {
		return Failed(judge.NoAnswer, err.Error()).as(disconnected)
	}
	c.record.receive(response.StatusCode, response.Header, body)
	got := answerOf(body, nil)
	switch status := response.StatusCode; {
	case status >= http.StatusBadRequest:
		got = Failed(StatusText(status), string(body)).as(classOfStatus(status))
	case status >= http.StatusMultipleChoices && r.isRead:
		got.Outcome, got.Problem = judge.Unknown, StatusText(status)
	}
	got.Status, got.Header, got.url, got.Advice = response.StatusCode, response.Header, req.URL, advice
	for _, set := range response.Cookies() {
		got.Supplies.Cookies = append(got.Supplies.Cookies, cookieOf(r.api.number, req.URL, set))
	}
	return got
}

// roundTrip uses a new connection, which keeps net/http from repeating the request. Nothing leaves
// the simulation, and its servers have certificates of their own.
func roundTrip(c *Call, req *http.Request) (*http.Response, error) {
	transport := &http.Transport{DisableKeepAlives: true, TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}
	c.record.send(req)
	return transport.RoundTrip(req)
}

// StatusText returns a text such as "404 Not Found".
func StatusText(status int) string { return fmt.Sprint(status, " ", http.StatusText(status)) }

func anyName(string) bool { return true }

// address returns the URL of a call. A value at the start of the target is a link, such as a saved Location. The link
// goes to the host of the base URL, because a service names itself by its public address. advice then says so.
func (r *request) address(c *Call) (address, advice string) {
	f := filler{c.Value, anyName}
	base, target := r.api.Replicas[c.Replica%len(r.api.Replicas)], r.target
	if name, rest, isLink := f.cutPlaceholder(target); isLink {
		root, _ := url.Parse(base) // Scenario.HTTP has checked it
		root.Path = ""
		text := c.Value(name)
		if link, err := url.Parse(text); err == nil {
			if link.Host != "" && link.Host != root.Host {
				advice = fmt.Sprintf("the link names the host %s, but the request went to %s; "+
					"to reach another host, call Scenario.HTTP for it", link.Host, root.Host)
			}
			if from := c.Session.Values[name].base; from != nil {
				text = from.ResolveReference(link).String()
			}
		}
		base, target = root.String(), forTarget("", text)+rest
	}
	return base + strings.ReplaceAll(f.fill(target, forTarget), " ", "%20"), advice
}

// build fills in the values of a call.
func (r *request) build(c *Call, address string) (*http.Request, error) {
	body := r.body(filler{c.Value, r.api.of.saves})
	req, err := http.NewRequestWithContext(c.Context, r.method, address, strings.NewReader(body))
	if err != nil {
		return nil, err
	}
	beforeHeaders := len(c.Needs.Used)
	for _, name := range slices.Sorted(maps.Keys(r.header)) {
		for _, text := range r.header[name] {
			req.Header.Add(name, filler{c.Value, anyName}.fill(text, asItIs)) // net/http refuses a line break
		}
	}
	req.Host = cmp.Or(req.Header.Get("Host"), req.Host)
	if user := req.URL.User; user != nil && req.Header.Get("Authorization") == "" {
		password, _ := user.Password()
		req.SetBasicAuth(user.Username(), password)
	}
	if written := req.Header.Values("Cookie"); len(written) > 1 {
		req.Header.Set("Cookie", strings.Join(written, "; "))
	}
	cookies, keys := c.Session.cookiesFor(r.api.number, req.URL)
	for _, cookie := range cookies {
		req.AddCookie(cookie)
	}
	c.Needs.Used = append(c.Needs.Used, keys...)
	c.Needs.Credentials = append(c.Needs.Credentials, c.Needs.Used[beforeHeaders:]...)
	return req, nil
}

func escaperFor(contentType string) escaper {
	switch {
	case strings.Contains(contentType, "json"):
		return forJSON
	case strings.Contains(contentType, "xml"):
		return forXML
	case strings.HasPrefix(contentType, formType):
		return forForm
	}
	return asItIs
}

// boundary returns a text that the content does not have, and that is the same in every run.
func (f File) boundary() string { return fmt.Sprintf("%.16x", sha256.Sum256([]byte(f.Content))) }

// encode returns the body of an upload. Writing to a builder cannot fail.
func (f File) encode(name string, form url.Values) string {
	var body strings.Builder
	w := multipart.NewWriter(&body)
	_ = w.SetBoundary(f.boundary())
	for _, field := range slices.Sorted(maps.Keys(form)) {
		for _, text := range form[field] {
			_ = w.WriteField(field, text)
		}
	}
	part, _ := w.CreatePart(textproto.MIMEHeader{
		"Content-Disposition": {multipart.FileContentDisposition(f.Field, name)},
		"Content-Type":        {cmp.Or(f.Type, http.DetectContentType([]byte(f.Content)))},
	})
	_, _ = io.WriteString(part, f.Content)
	_ = w.Close()
	return body.String()
}
