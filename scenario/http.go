package scenario

import (
	"cmp"
	"crypto/tls"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"
)

// API adds the steps and reads of an HTTP service.
//
// A request is a method and a path, such as "PUT /feeds/{{feed}}". {{name}} stands for a saved value, and is escaped for
// its place: the path, the query, a form, or JSON. A header is written like "If-Match: {{tag}}".
//
// A status below 400 is a success. The API keeps its own cookies, follows no redirect, and repeats no request by itself.
type API struct {
	of       *Scenario
	replicas []string
	headers  []string
	jar      string // begins the names of its cookies among the values
}

// HTTP returns the API at a base URL, such as "http://app:8080". With a second URL, two steps that run at once go to
// different replicas. Each call of HTTP has its own headers and cookies, so two APIs can stand for two users.
func (s *Scenario) HTTP(base string, replicas ...string) *API {
	s.apis++
	api := &API{of: s, jar: fmt.Sprintf("cookie %d ", s.apis)}
	for _, base := range append([]string{base}, replicas...) {
		if u, err := url.Parse(base); err != nil || u.Host == "" || u.Scheme != "http" && u.Scheme != "https" {
			s.mistake(callerPlace(), "%q is no base URL; write it like http://app:8080", base)
		}
		api.replicas = append(api.replicas, strings.TrimSuffix(base, "/"))
	}
	return api
}

// Header sets a header for the steps and reads that are added afterward.
func (api *API) Header(name, value string) *API {
	api.headers = append(api.headers, name+": "+value)
	return api
}

// Step adds a step. A body that begins with { or [ is JSON, unless a header Content-Type says otherwise.
// Other bodies are sent as they are.
func (api *API) Step(request, body string, headers ...string) *Step {
	return api.of.addStep(api.action(callerPlace(), request, body, headers), body)
}

// Form adds a step that submits a form.
func (api *API) Form(request string, form url.Values, headers ...string) *Step {
	body := strings.NewReplacer("%7B%7B", "{{", "%7D%7D", "}}").Replace(form.Encode())
	headers = append([]string{"Content-Type: " + formType}, headers...)
	return api.of.addStep(api.action(callerPlace(), request, body, headers), body)
}

// Read adds a read. A status of 300 or more is a state too, such as 404 for something that does not exist yet.
func (api *API) Read(request string, headers ...string) {
	a := api.action(callerPlace(), request, "", headers)
	send := a.do
	a.do = func(c *Call) *answer {
		got := send(c)
		if got.ok() && got.status >= http.StatusMultipleChoices {
			got.problem = statusText(got.status)
		}
		return got
	}
	api.of.addRead(a)
}

const formType = "application/x-www-form-urlencoded"

// request is a request with placeholders for values.
type request struct {
	api                  *API
	method, target, body string
	header               http.Header
}

func (api *API) action(place, line, body string, headers []string) action {
	r := &request{api: api, body: body, header: http.Header{}}
	r.method, r.target, _ = strings.Cut(line, " ")
	isTarget := strings.HasPrefix(r.target, "/") || strings.HasPrefix(r.target, "{{")
	if r.method == "" || r.method != strings.ToUpper(r.method) || !isTarget {
		api.of.mistake(place, "%q is not a request; write a method and a path, such as \"POST /orders\"", line)
	}
	if looksLikeJSON(body) {
		r.header.Set("Content-Type", "application/json")
	}
	for _, header := range slices.Concat(api.headers, headers) {
		name, value, ok := strings.Cut(header, ":")
		if !ok || name == "" || strings.ContainsAny(name, ` "{`) {
			api.of.mistake(place, "%q is not a header; write it like \"Accept: text/plain\"", header)
		}
		r.header.Set(name, strings.TrimSpace(value))
	}
	return action{name: line, place: place, do: r.send}
}

func (r *request) send(c *Call) *answer {
	req, err := r.build(c)
	if err != nil {
		return failed(anError, err.Error())
	}
	// A new connection for each request keeps net/http from repeating it. Nothing leaves the simulation, and its
	// servers have certificates of their own.
	transport := &http.Transport{DisableKeepAlives: true, TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}
	response, err := transport.RoundTrip(req)
	if err != nil {
		return failed(noAnswer, err.Error())
	}
	defer func() { _ = response.Body.Close() }()
	body, err := io.ReadAll(io.LimitReader(response.Body, largestAnswer+1))
	if err != nil {
		return failed(noAnswer, err.Error())
	}
	got := answerOf(body, nil)
	if response.StatusCode >= http.StatusBadRequest {
		got = failed(statusText(response.StatusCode), string(body))
	}
	got.status, got.header, got.saved = response.StatusCode, response.Header, values{}
	for _, cookie := range response.Cookies() {
		got.saved[r.api.jar+cookie.Name] = asSent(cookie)
	}
	return got
}

// asSent returns a cookie as a request carries it, such as "session=abc". It returns "" for a cookie that has expired.
func asSent(c *http.Cookie) string {
	if c.MaxAge < 0 || c.MaxAge == 0 && !c.Expires.IsZero() && c.Expires.Before(time.Now()) {
		return ""
	}
	return (&http.Cookie{Name: c.Name, Value: c.Value, Quoted: c.Quoted}).String()
}

func statusText(status int) string { return fmt.Sprint(status, " ", http.StatusText(status)) }

// build fills in the values of a call.
func (r *request) build(c *Call) (*http.Request, error) {
	escape := asItIs
	switch contentType := r.header.Get("Content-Type"); {
	case strings.Contains(contentType, "json"):
		escape = forJSON
	case strings.Contains(contentType, "xml"):
		escape = forXML
	case strings.HasPrefix(contentType, formType):
		escape = forForm
	}
	address := addressOf(r.api.replicas[c.Replica%len(r.api.replicas)], r.target, c.Value)
	req, err := http.NewRequestWithContext(c.Context, r.method, address, strings.NewReader(fill(r.body, c.Value, escape)))
	if err != nil {
		return nil, err
	}
	beforeHeaders := len(c.used)
	for _, name := range slices.Sorted(maps.Keys(r.header)) {
		req.Header.Set(name, fill(r.header.Get(name), c.Value, asItIs)) // net/http refuses a line break
	}
	req.Host = cmp.Or(req.Header.Get("Host"), req.Host)
	if user := req.URL.User; user != nil && req.Header.Get("Authorization") == "" {
		password, _ := user.Password()
		req.SetBasicAuth(user.Username(), password)
	}
	cookies := req.Header.Values("Cookie")
	for _, key := range slices.Sorted(maps.Keys(c.values)) {
		if strings.HasPrefix(key, r.api.jar) && c.values[key] != "" {
			cookies = append(cookies, c.Value(key))
		}
	}
	if len(cookies) > 0 {
		req.Header.Set("Cookie", strings.Join(cookies, "; "))
	}
	c.credentials = c.used[beforeHeaders:]
	return req, nil
}
