package scenario

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"runtime"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/scenario/internal/state"
)

// Call is one call of a [Func].
type Call struct {
	// Context ends when the customer gives up waiting.
	Context context.Context
	// Replica is 1 for the second of two steps that run at once, and otherwise 0. If the service has replicas, send
	// the call to the replica with this index.
	Replica int

	values      values
	used        []string // the names of values
	credentials []string // those in headers and cookies
	lacks       string   // the name of a value that nobody has
}

// Value returns a value that an earlier step has saved. If there is none, such as after a lost answer, Value ends the
// call as [runtime.Goexit] does. So call it first, and from the function's own goroutine.
func (c *Call) Value(name string) string {
	value, ok := c.values[name]
	if !ok {
		c.lacks = name
		runtime.Goexit()
	}
	c.used = append(c.used, name)
	return value
}

// values are what the customer remembers, by name: saved values and cookies.
type values map[string]string

// answer is the result of a step or a read.
type answer struct {
	problem string // such as "404 Not Found"; empty for a success
	detail  string // of the problem
	value   any    // of the body, see state.Parse
	status  int    // 0 outside of HTTP
	header  http.Header
	saved   values

	used        []string // the values that the call has needed
	credentials []string
	lacks       string // a value that it needs and nobody has; then it was not sent
	mistake     string // why the scenario cannot work with such an answer; may be empty
	took        time.Duration
}

// The problems that have no HTTP status.
const (
	anError  = "an error"
	noAnswer = "no answer"
)

const (
	largestAnswer = 1 << 20 // bytes
	longestDetail = 200
)

func (a *answer) ok() bool { return a.problem == "" }

// String is like `500 Internal Server Error (the database is down)`.
func (a *answer) String() string {
	if a.detail == "" {
		return a.problem
	}
	return a.problem + " (" + a.detail + ")"
}

func failed(problem, detail string) *answer {
	detail = strings.Join(strings.Fields(detail), " ")
	if strings.HasSuffix(problem, detail) { // many bodies only repeat the status
		detail = ""
	}
	return &answer{problem: problem, detail: human.Shorten(detail, longestDetail)}
}

// answerOf returns the answer for the results of a [Func].
func answerOf(value any, err error) *answer {
	if err != nil {
		return failed(anError, err.Error())
	}
	var body []byte
	switch v := value.(type) {
	case string:
		body = []byte(v)
	case []byte:
		body = v
	default:
		if body, err = json.Marshal(v); err != nil {
			return &answer{problem: anError, mistake: fmt.Sprintf("returns a value that has no JSON (%v); return plain data", err)}
		}
	}
	if len(body) > largestAnswer {
		return &answer{problem: "too large", mistake: "answers with more than 1 MiB; ask for less, or return a checksum from a Go function"}
	}
	return &answer{value: state.Parse(body)}
}

// call calls an action, and waits for its answer up to a timeout.
func (a *action) call(known values, replica int, timeout time.Duration) *answer {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	began, done := time.Now(), make(chan *answer, 1)
	c := &Call{Context: ctx, Replica: replica, values: maps.Clone(known)}
	go func() {
		got := failed("not sent", "") // if the function ends its goroutine
		defer func() {
			got.used, got.lacks, got.took = c.used, c.lacks, time.Since(began)
			got.credentials = c.credentials
			done <- got
		}()
		got = a.do(c)
	}()
	select {
	case got := <-done:
		return got
	case <-ctx.Done():
		return failed(noAnswer, fmt.Sprint("within ", timeout))
	}
}

// keep adds the values that a step saves to its answer. A success that lacks such a value counts as a failure.
func (a *answer) keep(saves []save) {
	if a.saved == nil {
		a.saved = values{}
	}
	for _, s := range saves {
		value, ok := state.Find(a.value, s.from)
		if header, isHeader := strings.CutPrefix(s.from, "header:"); isHeader {
			value = a.header.Get(strings.TrimSpace(header))
			ok = value != ""
		}
		switch {
		case !a.ok():
		case ok:
			a.saved[s.name] = value
		default:
			a.problem, a.detail = fmt.Sprintf("an answer without %q", s.from), state.Show(a.value)
		}
	}
}
