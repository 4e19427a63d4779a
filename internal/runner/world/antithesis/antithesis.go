// Package antithesis reads the assertions that the Antithesis SDK writes as lines of JSON when it runs
// outside of Antithesis. A process writes each assertion at most twice: when it first holds, and when it
// first does not.
package antithesis

import (
	"cmp"
	"encoding/json"
	"fmt"
	"path"
)

// Type says what an assertion demands.
type Type string

// The types of assertions.
const (
	Always       Type = "always"       // Always and AlwaysOrUnreachable
	Sometimes    Type = "sometimes"    // Sometimes
	Reachability Type = "reachability" // Reachable, and without MustHit, Unreachable
)

// Assertion is one evaluation of an assertion, or its declaration in a program's catalog.
type Assertion struct {
	Type      Type            `json:"assert_type"`
	Function  string          `json:"display_type"` // such as "AlwaysOrUnreachable"
	Message   string          `json:"message"`
	Hit       bool            `json:"hit"`      // it was evaluated, not only declared
	MustHit   bool            `json:"must_hit"` // some run should evaluate it
	Condition bool            `json:"condition"`
	Details   json.RawMessage `json:"details"`
	Location  struct {
		File string `json:"file"`
		Line int    `json:"begin_line"`
	} `json:"location"`
}

// aboutBuild is an assertion of the SDK itself, which fails in every binary that was built without cgo.
const aboutBuild = "Go application under test compiled with CGO enabled"

// Parse returns the assertion in a line. It reports false for the other lines that the SDK writes.
func Parse(line []byte) (Assertion, bool) {
	var event struct {
		Assertion Assertion `json:"antithesis_assert"`
	}
	err := json.Unmarshal(line, &event)
	a := event.Assertion
	a.Message = cmp.Or(a.Message, a.place())
	return a, err == nil && a.Type != "" && a.Message != aboutBuild
}

// Violated reports whether the evaluation is a failure.
func (a Assertion) Violated() bool {
	return a.Hit && (a.Type == Always && !a.Condition || a.Type == Reachability && !a.MustHit)
}

// Describe says where an assertion has failed, and with which details.
func (a Assertion) Describe() string {
	text := fmt.Sprintf("assert.%s has failed at %s", a.Function, a.place())
	if len(a.Details) > 0 && string(a.Details) != "null" {
		text += "\ndetails: " + string(a.Details)
	}
	return text
}

func (a Assertion) place() string {
	return fmt.Sprintf("%s:%d", path.Base(a.Location.File), a.Location.Line)
}
