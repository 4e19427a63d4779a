package script

import (
	"maps"
	"net/http"
	"net/url"
	"strings"
)

// API holds the addresses and the headers of an HTTP service.
type API struct {
	of       *Scenario
	number   int // tells its cookies from the cookies of other APIs
	Replicas []string
	header   http.Header
}

// File has the fields of scenario.File.
type File struct{ Field, Name, Content, Type string }

// HTTP implements scenario.Scenario.HTTP.
func (s *Scenario) HTTP(base string, replicas ...string) *API {
	s.apis++
	api := &API{of: s, number: s.apis, header: http.Header{}}
	for _, base := range append([]string{base}, replicas...) {
		if u, err := url.Parse(base); err != nil || u.Host == "" || u.Scheme != "http" && u.Scheme != "https" {
			s.mistake(callerPlace(), "%q is no base URL; write it like http://app:8080", base)
		}
		api.Replicas = append(api.Replicas, strings.TrimSuffix(base, "/"))
	}
	return api
}

// Header implements scenario.API.Header.
func (api *API) Header(name, value string) *API {
	maps.Copy(api.header, api.parseHeaders(callerPlace(), name+": "+value))
	return api
}

// Step implements scenario.API.Step.
func (api *API) Step(request, body string, headers ...string) *Step {
	r := api.newRequest(callerPlace(), request, "", headers)
	r.setBody(body)
	return api.of.addStep(r.action(), body)
}

// Form implements scenario.API.Form.
func (api *API) Form(request string, form url.Values, headers ...string) *Step {
	form = url.Values(http.Header(form).Clone())
	r := api.newRequest(callerPlace(), request, formType, headers)
	r.body = func(f filler) string { return f.fillForm(form).Encode() }
	return api.of.addStep(r.action(), describeForm(form))
}

// Upload implements scenario.API.Upload.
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

// Read implements scenario.API.Read.
func (api *API) Read(request string, headers ...string) {
	r := api.newRequest(callerPlace(), request, "", headers)
	r.isRead = true
	api.of.addRead(r.action())
}

// Query implements scenario.API.Query.
func (api *API) Query(request, body string, headers ...string) {
	r := api.newRequest(callerPlace(), request, "", headers)
	r.setBody(body)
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
