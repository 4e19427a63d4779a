package script

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/state"
)

// Answer is the result of a step or a read.
type Answer struct {
	judge.Answer
	Needs
	Status   int         // 0 outside of HTTP
	Rows     [][]string  // of a query; may be nil
	Header   http.Header // nil outside of HTTP
	url      *url.URL    // of the request; nil outside of HTTP
	Supplies Session     // the values and the cookies that it adds

	// These fields are for the read of a stream.
	Events   []any
	Delivery state.Delivery
	HasEnded bool

	Mistake      string        // why the scenario cannot work with such an answer; may be empty
	Advice       string        // for the case that the request fails without a fault; may be empty
	LastResponse time.Duration // when a Go function had its last HTTP response before it lost a connection; may be 0
	IsPassedOver bool          // a replica has turned the request away, and the client has sent it again
	IsAsListed   bool          // the step has succeeded, or was refused if it is marked so
}

// These limits apply to each answer.
const (
	LargestAnswer = 1 << 20 // bytes
	LongestDetail = 200
)

// Failed returns a failure of unknown class.
func Failed(problem, detail string) *Answer {
	detail = oneLine(detail)
	if strings.HasSuffix(problem, detail) { // many bodies only repeat the status
		detail = ""
	}
	return &Answer{Answer: judge.Answer{Class: unknown, Problem: problem, Detail: human.Shorten(detail, LongestDetail)}}
}

// as sets the class of a response.
func (a *Answer) as(class judge.Class) *Answer {
	a.Class = class
	return a
}

func unusable(problem, mistake string) *Answer {
	got := Failed(problem, "")
	got.Mistake = mistake
	return got
}

// answerOf returns the answer for the results of a [Func].
func answerOf(value any, err error) *Answer {
	if err != nil {
		return Failed(judge.AnError, err.Error())
	}
	var body []byte
	switch v := value.(type) {
	case string:
		body = []byte(v)
	case []byte:
		body = v
	default:
		if body, err = json.Marshal(v); err != nil {
			return unusable(judge.AnError, fmt.Sprintf("returns a value that has no JSON (%v); return plain data", err))
		}
	}
	if len(body) > LargestAnswer {
		return unusable("too large", "responds with more than 1 MiB; ask for less, or return a checksum from a Go function")
	}
	rows, _ := value.([][]string)
	return &Answer{Answer: judge.Answer{Body: body}, Rows: rows}
}

// source is the part of an answer from which a step saves a value.
type source string

const (
	fromBody   source = ""
	fromHeader source = "header"
	fromForm   source = "form"
)

// sourceOf splits the second argument of [Step.Save].
func sourceOf(from string) (_ source, path string) {
	prefix, name, hasPrefix := strings.Cut(from, ":")
	if s := source(strings.ToLower(prefix)); hasPrefix && (s == fromHeader || s == fromForm) {
		return s, strings.TrimSpace(name)
	}
	return fromBody, from
}

// Keep adds the values that a step saves to its answer. A success that lacks such a value counts as a failure.
func (a *Answer) Keep(saves []judge.Save) {
	a.Saved, a.Supplies.Values = map[string]string{}, map[string]Value{}
	for _, s := range saves {
		if !a.OK() {
			return
		}
		if v, ok := a.find(s.From); ok {
			a.Saved[s.Name], a.Supplies.Values[s.Name] = v.text, v
		} else {
			a.Problem, a.Detail = fmt.Sprintf("an answer without %q", s.From), state.Show(state.Parse(a.Body))
			a.Outcome = judge.Unknown
			a.Advice = `Save takes a path such as "items.0.id", "header:Location" or "form:csrf_token"`
		}
	}
}

// Demand makes a success count as a failure if its body has lost its marks.
func (a *Answer) Demand(marks state.Marks) {
	if name := marks.LostIn(a.Body); name != "" && a.OK() {
		a.Class, a.Problem = lostMark, fmt.Sprintf("a response without %q: %s", name, state.Show(marks[name]))
		a.Detail = state.Show(state.Parse(a.Body))
	}
}

func (a *Answer) find(from string) (v Value, ok bool) {
	switch source, path := sourceOf(from); source {
	case fromHeader:
		v.text, v.base = a.Header.Get(path), a.url
		ok = v.text != ""
	case fromForm:
		v.text, ok = state.FormValue(a.Body, path)
		v.IsFormToken = true
	default:
		v.text, ok = state.Find(state.Parse(a.Body), path)
	}
	return v, ok
}

// RedirectOf says where an answer redirects to. It returns "" for other answers.
func RedirectOf(got *Answer) string {
	if got.Status/100 != 3 {
		return ""
	}
	return fmt.Sprintf(" (a redirect to %s, which is not followed)", artifact.Visible(got.Header.Get("Location")))
}
