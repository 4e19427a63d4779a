package scenario

import (
	"maps"
	"net/http"
	"net/url"
	"strings"
)

// API adds the steps and reads of an HTTP service.
//
// A request is a method and a path, such as "PUT /feeds/{{feed}}". {{name}} stands for a saved value, and is escaped for
// its place: the path, the query, a form, or JSON. A header is written like "If-Match: {{tag}}".
//
// A status below 400 is a success. The API keeps its own cookies, follows no redirect, and repeats no request by itself.
type API struct {
	of       *Scenario
	number   int // tells its cookies from the cookies of other APIs
	replicas []string
	header   http.Header
}

// File is a file that [API.Upload] sends.
type File struct {
	Field   string // the name of the form's field, such as "file"
	Name    string // such as "notes.txt"
	Content string // it is sent as it is, without saved values
	Type    string // the media type; by default it is detected from the content
}

// HTTP returns the API at a base URL, such as "http://app:8080". With a second URL, two steps that run at once go to
// different replicas. Each call of HTTP has its own headers and cookies, so two APIs can stand for two users.
func (s *Scenario) HTTP(base string, replicas ...string) *API {
	s.apis++
	api := &API{of: s, number: s.apis, header: http.Header{}}
	for _, base := range append([]string{base}, replicas...) {
		if u, err := url.Parse(base); err != nil || u.Host == "" || u.Scheme != "http" && u.Scheme != "https" {
			s.mistake(callerPlace(), "%q is no base URL; write it like http://app:8080", base)
		}
		api.replicas = append(api.replicas, strings.TrimSuffix(base, "/"))
	}
	return api
}

// Header sets a header for the steps and reads that are added afterward. A header of a single request replaces it.
func (api *API) Header(name, value string) *API {
	maps.Copy(api.header, api.parseHeaders(callerPlace(), name+": "+value))
	return api
}

// Step adds a step. A body that begins with { or [ is JSON, unless a header Content-Type says otherwise.
// Other bodies are sent as they are.
func (api *API) Step(request, body string, headers ...string) *Step {
	r := api.newRequest(callerPlace(), request, "", headers)
	if looksLikeJSON(body) && r.header["Content-Type"] == nil {
		r.header.Set("Content-Type", "application/json")
	}
	r.body = func(f filler) string { return f.fill(body, escaperFor(r.header.Get("Content-Type"))) }
	return api.of.addStep(r.action(), body)
}

// Form adds a step that submits a form.
func (api *API) Form(request string, form url.Values, headers ...string) *Step {
	form = url.Values(http.Header(form).Clone())
	r := api.newRequest(callerPlace(), request, formType, headers)
	r.body = func(f filler) string { return f.fillForm(form).Encode() }
	return api.of.addStep(r.action(), describeForm(form))
}

// Upload adds a step that submits a file as multipart/form-data. form has the other fields, and may be nil.
func (api *API) Upload(request string, file File, form url.Values, headers ...string) *Step {
	form = url.Values(http.Header(form).Clone())
	r := api.newRequest(callerPlace(), request, "", headers)
	if file.Field == "" || file.Name == "" {
		api.of.mistake(r.place, `the file of %s needs a Field and a Name, such as "file" and "notes.txt"`, request)
	}
	r.header.Set("Content-Type", "multipart/form-data; boundary="+file.boundary())
	r.body = func(f filler) string { return file.encode(f.fill(file.Name, asItIs), f.fillForm(form)) }
	return api.of.addStep(r.action(), strings.TrimSpace(file.Name+" "+describeForm(form)))
}

// Read adds a read. A status of 300 or more is a state too, such as 404 for something that does not exist yet.
func (api *API) Read(request string, headers ...string) {
	r := api.newRequest(callerPlace(), request, "", headers)
	r.isRead = true
	api.of.addRead(r.action())
}

// describeForm returns a form as it is sent, but with its placeholders.
func describeForm(form url.Values) string {
	return strings.NewReplacer("%7B%7B", "{{", "%7D%7D", "}}").Replace(form.Encode())
}

// newRequest checks a request, which has no body yet. contentType may be empty.
func (api *API) newRequest(place, line, contentType string, headers []string) *request {
	line = strings.TrimSpace(line)
	for _, version := range []string{" HTTP/1.0", " HTTP/1.1", " HTTP/2"} {
		line = strings.TrimSpace(strings.TrimSuffix(line, version))
	}
	r := &request{api: api, place: place, header: api.header.Clone(), body: func(filler) string { return "" }}
	r.method, r.target, _ = strings.Cut(line, " ")
	isTarget := strings.HasPrefix(r.target, "/") || strings.HasPrefix(r.target, "{{")
	if r.method == "" || r.method != strings.ToUpper(r.method) || !isTarget {
		api.of.mistake(place, "%q is not a request; write a method and a path, such as \"POST /orders\"", line)
	}
	if contentType != "" {
		r.header.Set("Content-Type", contentType)
	}
	maps.Copy(r.header, api.parseHeaders(place, headers...))
	return r
}

func (api *API) parseHeaders(place string, lines ...string) http.Header {
	header := http.Header{}
	for _, line := range lines {
		name, value, ok := strings.Cut(line, ":")
		if !ok || name == "" || strings.ContainsAny(name, ` "{`) {
			api.of.mistake(place, "%q is not a header; write it like \"Accept: text/plain\"", line)
		}
		header.Add(name, strings.TrimSpace(value))
	}
	return header
}
