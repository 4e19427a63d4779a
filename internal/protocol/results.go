package protocol

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"syscall"
)

// Result is one line of the file that FAULTLINE_RESULTS names. It says how one run has ended.
type Result struct {
	Test    string `json:"test"`              // full name
	Package string `json:"package"`           // import path
	Seed    string `json:"seed"`              // 0x and sixteen hexadecimal digits
	Guided  string `json:"guided,omitempty"`  // of a guided run: all of its name, as FAULTLINE_SEED takes it
	Result  string `json:"result"`            // pass, fail or [Undecided]
	Kind    string `json:"kind,omitempty"`    // kind of failure
	Check   string `json:"check,omitempty"`   // check that failed
	Site    string `json:"site,omitempty"`    // what distinguishes failures of a check
	Message string `json:"message,omitempty"` // failure message
	TimeNs  int64  `json:"time_ns"`           // virtual time of the failure or the end
	Event   uint64 `json:"event"`             // number of the event
	Hash    string `json:"hash,omitempty"`    // trace hash

	// These fields are set for a failure of a scenario, see finding.Cause.
	Cause string `json:"cause,omitempty"` // as an accepted entry has it
	Code  string `json:"code,omitempty"`  // that is under suspicion, one key a line

	// These fields are set in a line that has the verdict on a finding. Its message is the reason.
	Finding int    `json:"finding,omitempty"` // counts the findings of FAULTLINE_RECHECK from 1
	Verdict string `json:"verdict,omitempty"`
	// These fields name the failure that shows that the finding is still there. It need not be the failure in the report's row.
	Harm  string `json:"harm,omitempty"`
	Place string `json:"place,omitempty"`
	Title string `json:"title,omitempty"`

	// IsAccepted says that a replay has failed, and that accepted entries cover its failure. Any other such run passes.
	IsAccepted bool `json:"accepted,omitempty"`

	// FewerFaults marks a further line of a seed. The seed has this failure without the faults of another finding.
	FewerFaults bool `json:"fewer_faults,omitempty"`

	HasSites bool `json:"has_sites,omitempty"` // the test has ordinary programs and rules for faults at their calls
	// HasBatches says that the test has a search without an end, of which FAULTLINE_BATCH selects a part.
	HasBatches bool `json:"has_batches,omitempty"`
}

// Undecided is the result of a run that was stuck like a known failure, and has ended before its verdict.
const Undecided = "undecided"

// HasFailed reports whether the run has a failure. An undecided run has none.
func (r *Result) HasFailed() bool { return r.Result == "fail" }

// SearchAccount is what a systematic search has done in one process.
type SearchAccount struct {
	Test   string // full name
	Search string // such as "call sites"
	Runs   int
	Result string // a line for people; may be empty
}

// Name returns the run as FAULTLINE_SEED takes it.
func (r *Result) Name() string { return cmp.Or(r.Guided, r.Seed) }

// Append appends to a file, and creates it if necessary. It writes data in one piece, because
// other processes may append too.
func Append(path string, data []byte) error {
	f, err := os.OpenFile(path, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o644)
	if err == nil {
		_, err = f.Write(data)
		err = cmp.Or(err, f.Close())
	}
	NotifyIfFull(err)
	return err
}

// AppendLine appends a value to a file as a line of JSON.
func AppendLine(path string, value any) error {
	data, err := json.Marshal(value)
	if err != nil {
		return err
	}
	return Append(path, append(data, '\n'))
}

// NotifyIfFull sends the notice [DiskFull] if that is what an error of the real disk says.
func NotifyIfFull(err error) {
	if errors.Is(err, syscall.ENOSPC) {
		Notify(DiskFull, err.Error())
	}
}

// ReadLines reads lines of JSON from a file, beginning at an offset. It returns the offset of the next
// line. It leaves out a last line without a line end, because a process may still write it, or was killed.
// A missing file has no lines.
func ReadLines[T any](path string, offset int64) (lines []T, next int64, err error) {
	f, err := os.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, offset, nil
	}
	if err != nil {
		return nil, offset, err
	}
	defer func() { _ = f.Close() }()
	if _, err := f.Seek(offset, io.SeekStart); err != nil {
		return nil, offset, err
	}
	data, err := io.ReadAll(f)
	for line := range bytes.Lines(data) {
		if !bytes.HasSuffix(line, []byte("\n")) {
			break
		}
		var value T
		if err := json.Unmarshal(line, &value); err != nil {
			return nil, offset, fmt.Errorf("a test process has written a line to %s that is no result: %w", path, err)
		}
		lines, offset = append(lines, value), offset+int64(len(line))
	}
	return lines, offset, err
}
