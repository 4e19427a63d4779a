package scenario

import (
	"net/url"

	"github.com/hmdsefi/faultline/scenario/internal/script"
)

// API adds the steps and reads of an HTTP service.
//
// A request is a method and a path, such as "PUT /feeds/{{feed}}". {{name}} stands for a saved value, and is escaped for
// its place: the path, the query, a form, or JSON. A header is written like "If-Match: {{tag}}".
//
// A status below 400 is a success. The API keeps its own cookies, follows no redirect, and repeats no request by itself.
type API struct {
	impl *script.API
}

// File is a file that [API.Upload] sends.
type File struct {
	Field   string // the name of the form's field, such as "file"
	Name    string // such as "notes.txt"
	Content string // it is sent as it is, without saved values
	Type    string // the media type; by default it is detected from the content
}

// HTTP returns the API at a base URL, such as "http://app:8080". With a second URL, two steps that run at once go to
// different replicas. Each read goes to every replica. If only a leader accepts a step, the step goes from replica to
// replica until it finds that leader.
//
// Each call of HTTP has its own headers and cookies, so two APIs can stand for two users.
func (s *Scenario) HTTP(base string, replicas ...string) *API {
	return &API{s.impl.HTTP(base, replicas...)}
}

// Header sets a header for the steps and reads that are added afterward. A header of a single request replaces it.
func (api *API) Header(name, value string) *API {
	api.impl.Header(name, value)
	return api
}

// Step adds a step. A body that begins with { or [ is JSON, unless a header Content-Type says otherwise.
// Other bodies are sent as they are.
func (api *API) Step(request, body string, headers ...string) *Step {
	return &Step{api.impl.Step(request, body, headers...)}
}

// Form adds a step that submits a form.
func (api *API) Form(request string, form url.Values, headers ...string) *Step {
	return &Step{api.impl.Form(request, form, headers...)}
}

// Upload adds a step that submits a file as multipart/form-data. form has the other fields, and may be nil.
func (api *API) Upload(request string, file File, form url.Values, headers ...string) *Step {
	return &Step{api.impl.Upload(request, script.File(file), form, headers...)}
}

// Query adds a read with a body, such as a GraphQL query or a search. The body is as for [API.Step].
func (api *API) Query(request, body string, headers ...string) {
	api.impl.Query(request, body, headers...)
}

// Read adds a read. A status of 300 or more is a state too, such as 404 for something that does not exist yet.
func (api *API) Read(request string, headers ...string) {
	api.impl.Read(request, headers...)
}
