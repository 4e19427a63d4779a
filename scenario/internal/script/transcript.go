package script

import (
	"io"
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/kernel"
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
func (t *transcript) begin(a *Action) *transcribed {
	if t == nil {
		return nil
	}
	t.last = &transcribed{of: t, previous: t.last, action: a}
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
	c.exchange.Ended = artifact.Duration(c.of.sim.Now())
	if c.exchange.Status == 0 { // it is a Go function, or it has got no response
		c.receive(0, nil, got.Body)
		c.exchange.Error = strings.TrimSuffix(got.Problem+": "+got.Detail, ": ")
	}
}

// Exchanges returns the transcript of a run that has ended.
func (s *Scenario) Exchanges() (list []artifact.Exchange) {
	if s.transcript == nil {
		return nil
	}
	for c := s.transcript.last; c != nil; c = c.previous {
		e := c.exchange
		e.Name, e.IsRead = c.action.Name, slices.Contains(s.Reads, c.action)
		e.Response.Header = headerLines(c.header)
		if r := c.request; r != nil {
			e.Method, e.URL, e.Request.Header = r.Method, r.URL.String(), headerLines(r.Header)
			reader, _ := r.GetBody() // the body is a string, so nothing can fail
			body, _ := io.ReadAll(reader)
			e.Request.SetBody(body)
		}
		list = append(list, e)
	}
	slices.Reverse(list)
	return list
}

func headerLines(header http.Header) (lines []string) {
	for _, name := range slices.Sorted(maps.Keys(header)) {
		for _, value := range header[name] {
			lines = append(lines, name+": "+value)
		}
	}
	return lines
}
