package driver

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"iter"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/internal/runner/driver/pool"
	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/kernel"
)

// freshTime is how much real time a seed may take in a process of its own.
const freshTime = time.Minute

// askFresh sends one request to a new process that has a further setting. call is nil if that process has not started.
// lost says why it has ended early.
func (rn *runner) askFresh(setting string, r request) (call *pool.Call, lost []string) {
	end := time.Now().Add(freshTime)
	if !rn.deadline.IsZero() && rn.deadline.Before(end) {
		end = rn.deadline
	}
	fresh := pool.Start(rn.T, pool.Options{Size: 1, Env: []string{setting}})
	for _, w := range fresh.Workers() {
		call = w.Send(r.encode())
	}
	fresh.Close(time.Until(end))
	return call, fresh.Lost()
}

// failsAlone reports whether a seed fails in a new process that runs it twice.
func (rn *runner) failsAlone(of artifact.Run) bool {
	call, _ := rn.askFresh(runTwice, request{Run: of.String()})
	v := replyOf[verdict](call)
	return v != nil && v.Failure != ""
}

// freshTrace runs a seed as the first one of a new process, and returns its trace.
func (rn *runner) freshTrace(t *testing.T, of artifact.Run) ([]kernel.Record, error) {
	t.Helper()
	file, err := os.CreateTemp("", "faultline-trace-")
	if err != nil {
		return nil, err
	}
	defer func() { _ = errors.Join(file.Close(), os.Remove(file.Name())) }()
	call, lost := rn.askFresh(env.Prefix+"CHECK_DETERMINISM=0", request{Run: of.String(), TraceFile: file.Name()})
	trace, err := decodeTrace(file)
	if err != nil {
		said := strings.Join(lost, "; ")
		if call != nil {
			said += string(call.Printed)
		}
		return nil, fmt.Errorf("a new process has left no trace (%w): %s", err, strings.TrimSpace(said))
	}
	return trace, nil
}

// saveTrace runs a seed and writes its trace for freshTrace.
func (w *worker) saveTrace(t *testing.T, of artifact.Run, name string) (err error) {
	t.Helper()
	file, err := os.OpenFile(name, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, file.Close()) }()
	r := w.recipe(w.runner.resolve(t, job{run: of}))
	r.Level, r.Contents = kernel.LevelFull, true
	x := w.runner.try(t, r)
	if x.System == nil {
		return errors.New("the run has not ended")
	}
	return encodeTrace(file, x.Sim().Records())
}

// encodeTrace writes a trace as JSON, with quoted texts, since they can be binary. Package gob
// would do without, but a program that is simulated initializes it at each start, as all
// packages with a registry that are in the binary.
func encodeTrace(w io.Writer, records iter.Seq[kernel.Record]) error {
	var trace []kernel.Record
	for r := range records {
		r.Attrs = slices.Clone(r.Attrs)
		for i := range r.Attrs {
			r.Attrs[i].Text = strconv.Quote(r.Attrs[i].Text)
		}
		trace = append(trace, r)
	}
	return json.NewEncoder(w).Encode(trace)
}

func decodeTrace(r io.Reader) (trace []kernel.Record, err error) {
	if err := json.NewDecoder(r).Decode(&trace); err != nil {
		return nil, err
	}
	for _, rec := range trace {
		for i := range rec.Attrs {
			text, badText := strconv.Unquote(rec.Attrs[i].Text)
			rec.Attrs[i].Text, err = text, errors.Join(err, badText)
		}
	}
	return trace, err
}
