// Package recheck reads and writes the list of findings that faultline recheck tries after a fix.
// The runner and the command share it.
package recheck

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/hmdsefi/faultline/internal/textfile"
)

// FileName is the name of a test's list, in the folder that has the test's artifacts.
const FileName = "recheck.json"

// EvidenceFile is the name of a list in an artifact. It has one finding, whose runs are the schedules of that artifact.
const EvidenceFile = "recheck-evidence.json"

const (
	version = 1
)

// List has the findings of a test's last failing search.
type List struct {
	Version int    `json:"version"`
	Package string `json:"package"`
	Test    string `json:"test"`
	// Invocation says how the test was run.
	Invocation Invocation `json:"invocation"`
	// Program is nil if it is not known.
	Program  *Program  `json:"program,omitempty"`
	Findings []Finding `json:"findings"`
}

// Invocation converts to and from artifact.Invocation, which this module cannot import.
type Invocation struct {
	Dir  string   `json:"dir"`
	Env  []string `json:"env,omitempty"`
	Args []string `json:"args"`
}

// Finding is a finding with the runs that show it. It is fixed only if all of them are.
type Finding struct {
	Damage string `json:"harm,omitempty"`
	Place  string `json:"place,omitempty"`
	Title  string `json:"title"`
	// Causes has the entries that would accept the finding. They tell it from other findings that
	// fail the same check.
	Causes []string `json:"causes,omitempty"`
	// Means has what the test needs to show the finding, such as: the check "orders are kept".
	Means []string `json:"means,omitempty"`
	Runs  []Run    `json:"runs"`
}

// Run is a run that has failed.
type Run struct {
	Schedule json.RawMessage `json:"schedule"`
	Damage   string          `json:"harm,omitempty"`
	// Message is the first line of its failure, and Entry is that failure as an accepted entry of a written check has it.
	Message string `json:"message,omitempty"`
	Entry   string `json:"entry,omitempty"`
	// IsRepeat says that an earlier run shows the same bug in other steps. Its neighbors are then
	// tried only if the schedule no longer applies.
	IsRepeat bool `json:"repeat,omitempty"`
}

// The verdicts on a finding, as the command prints them.
const (
	Fixed      = "fixed"
	NotSeen    = "not seen" // takes the place of Fixed for a cluster, whose runs are only a sample of its timings
	StillThere = "still there"
	Unclear    = "unclear" // its runs could not have shown it, or they fail in a new way
)

// Passes reports whether a verdict lets the command succeed.
func Passes(verdict string) bool { return verdict == Fixed || verdict == NotSeen }

// Read reads a list.
func Read(path string) (*List, error) {
	info, err := os.Stat(path)
	if err != nil {
		return nil, err
	}
	if !info.Mode().IsRegular() {
		return nil, fmt.Errorf("%s is not a regular file", path)
	}
	text, err := textfile.Read(path, textfile.MaxData)
	if err != nil {
		return nil, err
	}
	l := new(List)
	switch err = json.Unmarshal([]byte(text), l); {
	case err != nil:
	case l.Version != version:
		err = fmt.Errorf("it has version %d, and this faultline reads version %d", l.Version, version)
	case l.Test == "" || len(l.Findings) == 0:
		err = errors.New("it names no test or no finding")
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w; run the test to write it again", path, err)
	}
	return l, nil
}

// Encode returns the content of the list's file. Its schedules must be valid JSON.
func (l List) Encode() []byte {
	l.Version = version
	data, _ := json.Marshal(l) // nothing else can fail
	return data
}

// Write replaces a file with the list, whole or not at all.
func (l List) Write(path string) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o777); err != nil {
		return err
	}
	temporary := fmt.Sprintf("%s.%d.tmp", path, os.Getpid())
	err := os.WriteFile(temporary, l.Encode(), 0o644)
	if err == nil {
		err = os.Rename(temporary, path)
	}
	if err != nil {
		_ = os.Remove(temporary)
	}
	return err
}
