package script

import (
	"context"
	"io"
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/scenario/internal/curl"
	"github.com/hmdsefi/faultline/scenario/internal/state"
)

// transcript keeps the whole requests and responses of a run, for its report.
//
// Only a run with a full trace has a transcript, and that run must not differ from the others. So
// recording takes no lock and ranges over no map, because the scheduler would see both. That is
// safe because only one goroutine runs at a time. The race detector cannot know that, so the
// recording methods are hidden from it. They do nothing if their receiver is nil.
type transcript struct {
	sim  *kernel.Sim
	last *transcribed
}

// transcribed is one call of a step or a read.
type transcribed struct {
	of       *transcript
	previous *transcribed
	action   *Action
	session  Session
	replica  int
	answer   *Answer // nil until the call has ended
	request  *http.Request
	header   http.Header // the header of the response
	exchange artifact.Exchange
}

// Transcribe makes the steps and the reads record their calls, if the run has a full trace.
func (s *Scenario) Transcribe(sim *kernel.Sim) {
	if sim.Level() != kernel.LevelFull {
		return
	}
	s.transcript = &transcript{sim: sim}
	for _, step := range s.Steps {
		step.transcript = s.transcript
	}
	for _, read := range s.Reads {
		read.transcript = s.transcript
	}
}

//go:norace
func (t *transcript) begin(a *Action, session Session, replica int) *transcribed {
	if t == nil {
		return nil
	}
	t.last = &transcribed{of: t, previous: t.last, action: a, session: session, replica: replica}
	t.last.exchange.Sent = artifact.Duration(t.sim.Now())
	return t.last
}

//go:norace
func (c *transcribed) send(request *http.Request) {
	if c != nil {
		c.request = request
	}
}

//go:norace
func (c *transcribed) receive(status int, header http.Header, body []byte) {
	if c != nil {
		var response artifact.Payload
		response.SetBody(body)
		c.exchange.Status, c.header, c.exchange.Response = status, header, response
	}
}

//go:norace
func (c *transcribed) end(got *Answer) {
	if c == nil {
		return
	}
	c.answer, c.exchange.Ended = got, artifact.Duration(c.of.sim.Now())
	if c.exchange.Status == 0 { // it is a Go function, or it has got no response
		c.receive(0, nil, got.Body)
		c.exchange.Error = strings.TrimSuffix(got.Problem+": "+got.Detail, ": ")
	}
}

// Exchanges returns the transcript of a run that has ended.
func (s *Scenario) Exchanges() (list []curl.Call) {
	if s.transcript == nil {
		return nil
	}
	for c := s.transcript.last; c != nil; c = c.previous {
		e := c.exchange
		e.Name, e.IsRead = c.action.Name, slices.Contains(s.Reads, c.action)
		e.Response.Header = headerLines(c.header)
		if r := c.request; r != nil {
			setRequest(&e, r)
		}
		call := curl.Call{Exchange: e, IsStream: c.action.Subscribes, Saves: s.savedBy(c)}
		call.IsPassedOver = c.answer != nil && c.answer.IsPassedOver
		c.addTemplate(&call)
		list = append(list, call)
	}
	slices.Reverse(list)
	return list
}

func setRequest(e *artifact.Exchange, r *http.Request) {
	e.Method, e.URL, e.Request.Header = r.Method, r.URL.String(), headerLines(r.Header)
	reader, _ := r.GetBody() // the body is a string, so nothing can fail
	body, _ := io.ReadAll(reader)
	e.Request.SetBody(body)
}

// savedBy returns the values that a call has saved, with the parts of the response that have had them.
func (s *Scenario) savedBy(c *transcribed) (values []curl.Value) {
	i := slices.IndexFunc(s.Steps, func(step *Step) bool { return &step.Action == c.action })
	if i < 0 || c.answer == nil {
		return nil
	}
	for _, save := range s.Steps[i].Saves {
		v := curl.Value{Name: save.Name, Text: c.answer.Saved[save.Name]}
		switch source, path := sourceOf(save.From); source {
		case fromHeader:
			v.Header = path
		case fromForm:
			v.Input = path
		default:
			v.Keys = state.KeysOf(state.Parse(c.answer.Body), path)
		}
		values = append(values, v)
	}
	return values
}

// addTemplate builds the request again with markers in place of its values. A search for the values
// themselves would also find an ID such as 1 in a quantity.
func (c *transcribed) addTemplate(to *curl.Call) {
	r := c.action.request
	if r == nil || c.request == nil {
		return
	}
	marked := &Call{Context: context.Background(), Replica: c.replica, Session: Session{Values: map[string]Value{}}}
	for name, v := range c.session.Values {
		marked.Session.Values[name] = Value{text: curl.Value{Name: name, Text: v.text}.Marker()}
	}
	address, _ := r.address(marked)
	template, err := r.build(marked, address)
	if err != nil || len(marked.Needs.Used) == 0 {
		return
	}
	to.Template, to.IsLink = new(artifact.Exchange), strings.HasPrefix(r.target, "{{")
	setRequest(to.Template, template)
	for _, name := range marked.Needs.Used {
		to.Uses = append(to.Uses, curl.Value{Name: name, Text: c.session.Values[name].text})
	}
}

func headerLines(header http.Header) (lines []string) {
	for _, name := range slices.Sorted(maps.Keys(header)) {
		for _, value := range header[name] {
			lines = append(lines, name+": "+value)
		}
	}
	return lines
}
