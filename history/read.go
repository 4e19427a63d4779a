package history

import (
	"encoding/json"
	"fmt"
	"io"
	"iter"
	"time"

	"github.com/hmdsefi/faultline/strictjson"
)

// Read reads a whole file; name is the file name for errors. See [Scan].
func Read(r io.Reader, name string) ([]Operation, error) {
	var out []Operation
	for op, err := range Scan(r, name) {
		if err != nil {
			return nil, err
		}
		out = append(out, op)
	}
	return out, nil
}

// Scan reads a file one operation at a time; name is the file name for errors. An error names the
// file, the line, the field and what to do, and ends the sequence. Inputs, outputs and values are
// of type [Value]. A file that an editor or a shell saved with a byte-order mark, with CRLF at the
// ends of lines or in UTF-16 is read as well.
func Scan(r io.Reader, name string) iter.Seq2[Operation, error] {
	lines := strictjson.LineFormat{Name: format, Version: Version, MaxLine: MaxLine, MaxBytes: MaxBytes, What: "a history", Writer: "this package"}
	return func(yield func(Operation, error) bool) {
		id := 0
		for line, err := range lines.Scan(r, name) {
			var op Operation
			if err == nil {
				op, err = parseOperation(line, id)
			}
			if !yield(op, err) || err != nil {
				return
			}
			id++
		}
	}
}

// The shape of a line.
type (
	wireOperation struct {
		ID         int             `json:"id"`
		Process    string          `json:"process"`
		Function   string          `json:"function"`
		Input      json.RawMessage `json:"input,omitempty"`
		InputText  string          `json:"input_text,omitempty"`
		Status     Status          `json:"status"`
		Output     json.RawMessage `json:"output,omitempty"`
		OutputText string          `json:"output_text,omitempty"`
		Reason     string          `json:"reason,omitempty"`
		Invoke     wirePoint       `json:"invoke"`
		Return     *wirePoint      `json:"return,omitempty"`
		Attempts   []wireAttempt   `json:"attempts,omitempty"`
		Txn        []wireAccess    `json:"txn,omitempty"`
	}
	wirePoint struct {
		Time  int64  `json:"time"`
		Event uint64 `json:"event"`
	}
	wireAttempt struct {
		Target  string     `json:"target"`
		Start   wirePoint  `json:"start"`
		End     *wirePoint `json:"end,omitempty"`
		Outcome string     `json:"outcome,omitempty"`
	}
	wireAccess struct {
		Type  AccessType      `json:"type"`
		Key   string          `json:"key"`
		Value json.RawMessage `json:"value,omitempty"`
		Text  string          `json:"value_text,omitempty"`
	}
)

func parseOperation(line strictjson.Document, id int) (Operation, error) {
	var w wireOperation
	if err := line.Decode(&w); err != nil {
		return Operation{}, err
	}
	if err := w.check(id); err != nil {
		return Operation{}, fmt.Errorf("%s:%d: %w", line.File, line.Line, err)
	}
	op := Operation{
		ID: w.ID, Process: w.Process, Function: w.Function,
		Input: value(w.Input, w.InputText), Output: value(w.Output, w.OutputText),
		Status: w.Status, Reason: w.Reason, Invoke: w.Invoke.point(), Return: w.Return.point(),
	}
	for _, a := range w.Attempts {
		op.Attempts = append(op.Attempts, Attempt{a.Target, a.Start.point(), a.End.point(), a.Outcome})
	}
	for _, a := range w.Txn {
		op.Txn = append(op.Txn, Access{a.Type, a.Key, value(a.Value, a.Text)})
	}
	return op, nil
}

// check finds what the types do not.
func (w *wireOperation) check(id int) error {
	if w.ID != id {
		return fmt.Errorf("field id: %d is out of order; the next one is %d", w.ID, id)
	}
	switch w.Status {
	case OK, Fail, Unknown:
		if w.Return == nil {
			return fmt.Errorf("field return: it is missing, but the status is %q; add it", w.Status)
		}
		if w.Return.Time < w.Invoke.Time {
			return fmt.Errorf("field return.time: %d is before the invocation at %d", w.Return.Time, w.Invoke.Time)
		}
	case Pending:
		if w.Return != nil {
			return fmt.Errorf("field return: a pending operation has none; remove it or correct the status")
		}
	default:
		return fmt.Errorf("field status: %q is unknown; use ok, fail, unknown or pending", w.Status)
	}
	if w.Invoke.Time < 0 {
		return fmt.Errorf("field invoke.time: %d is negative; times start at 0", w.Invoke.Time)
	}
	for i, a := range w.Txn {
		if a.Type != AccessRead && a.Type != AccessWrite && a.Type != AccessAppend {
			return fmt.Errorf("field txn[%d].type: %q is unknown; use read, write or append", i, a.Type)
		}
	}
	return nil
}

func (p *wirePoint) point() Point {
	if p == nil {
		return Point{}
	}
	return Point{time.Duration(p.Time), p.Event}
}

func value(data json.RawMessage, text string) any {
	if data == nil && text == "" {
		return nil
	}
	return Value{data, text}
}
