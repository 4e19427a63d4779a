package scenario

import "github.com/hmdsefi/faultline/scenario/internal/script"

// Step is something that the client does to change the state.
type Step struct {
	impl *script.Step
}

// Save keeps a part of the step's response under a name, for later steps and for reads. from is one of these:
//
//   - a path into the response's JSON, such as "id", "items.0.id" or "$.items[0].id"
//   - an HTTP header, such as "header:Location"
//   - an input or a meta tag of an HTML page, such as "form:csrf_token"
//   - the empty string, for a response that is a single value
func (s *Step) Save(name, from string) *Step {
	s.impl.Save(name, from)
	return s
}

// Prepare marks the step as mere preparation, such as signing in. The search tries no fault in it and does not race
// it. If the service later refuses a request as it refuses a lost session, the client repeats the preparations that
// have supplied that request's headers, cookies and form tokens.
func (s *Step) Prepare() *Step {
	s.impl.Prepare()
	return s
}

// Idempotent promises that the step is safe to repeat. The client then repeats it after every lost response, and it
// must have its effect only once.
func (s *Step) Idempotent() *Step {
	s.impl.Idempotent()
	return s
}

// Named gives the step the name that reports and pins use, such as "order tea". By default an HTTP
// step is named by its method and its path, and later steps with the same request get numbers, as
// in "POST /orders #2".
func (s *Step) Named(name string) *Step {
	s.impl.Named(name)
	return s
}

// Once promises that the step succeeds only once, such as the use of a one-time code. It must not succeed twice when
// it runs together with itself, or when it is repeated.
func (s *Step) Once() *Step {
	s.impl.Once()
	return s
}

// Refused marks a step that the service refuses in the listed order, such as a booking after the last seat is gone.
// The step races with the other steps like any step, so only one of two competitors may win.
func (s *Step) Refused() *Step {
	s.impl.Refused()
	return s
}
