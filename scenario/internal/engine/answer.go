package engine

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/state"
)

// answer is the result of a step or a read.
type answer struct {
	judge.Answer
	needs
	status   int         // 0 outside of HTTP
	rows     [][]string  // of a query; may be nil
	header   http.Header // nil outside of HTTP
	url      *url.URL    // of the request; nil outside of HTTP
	supplies session     // the values and the cookies that it adds

	// These fields are for the read of a stream.
	events   []any
	delivery state.Delivery

	mistake            string // why the scenario cannot work with such an answer; may be empty
	advice             string // for the case that the request fails without a fault; may be empty
	hasSeveralRequests bool   // a Go function has had an HTTP response before it lost a connection
	isAsListed         bool   // the step has succeeded, or was refused if it is marked so
}

const (
	largestAnswer = 1 << 20 // bytes
	longestDetail = 200
)

// failed returns a failure of unknown class.
func failed(problem, detail string) *answer {
	detail = oneLine(detail)
	if strings.HasSuffix(problem, detail) { // many bodies only repeat the status
		detail = ""
	}
	return &answer{Answer: judge.Answer{Class: unknown, Problem: problem, Detail: human.Shorten(detail, longestDetail)}}
}

// as sets the class of a response.
func (a *answer) as(class judge.Class) *answer {
	a.Class = class
	return a
}

func unusable(problem, mistake string) *answer {
	got := failed(problem, "")
	got.mistake = mistake
	return got
}

// answerOf returns the answer for the results of a [Func].
func answerOf(value any, err error) *answer {
	if err != nil {
		return failed(judge.AnError, err.Error())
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
	if len(body) > largestAnswer {
		return unusable("too large", "responds with more than 1 MiB; ask for less, or return a checksum from a Go function")
	}
	rows, _ := value.([][]string)
	return &answer{Answer: judge.Answer{Body: body}, rows: rows}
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

// keep adds the values that a step saves to its answer. A success that lacks such a value counts as a failure.
func (a *answer) keep(saves []judge.Save) {
	a.Saved, a.supplies.values = map[string]string{}, map[string]value{}
	for _, s := range saves {
		if !a.OK() {
			return
		}
		if v, ok := a.find(s.From); ok {
			a.Saved[s.Name], a.supplies.values[s.Name] = v.text, v
		} else {
			a.Problem, a.Detail = fmt.Sprintf("an answer without %q", s.From), state.Show(state.Parse(a.Body))
			a.Outcome = judge.Unknown
			a.advice = `Save takes a path such as "items.0.id", "header:Location" or "form:csrf_token"`
		}
	}
}

func (a *answer) find(from string) (v value, ok bool) {
	switch source, path := sourceOf(from); source {
	case fromHeader:
		v.text, v.base = a.header.Get(path), a.url
		ok = v.text != ""
	case fromForm:
		v.text, ok = state.FormValue(a.Body, path)
		v.isFormToken = true
	default:
		v.text, ok = state.Find(state.Parse(a.Body), path)
	}
	return v, ok
}
