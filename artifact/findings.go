package artifact

import (
	"bytes"
	_ "embed" // for the schema
	"encoding/json"
	"path/filepath"

	"github.com/hmdsefi/faultline/strictjson"
)

// These files describe a whole test. They are in its [TestDir], beside the artifacts of its runs.
const (
	FindingsFile = "findings.json" // the findings for programs, see [Findings]
	IndexFile    = "index.html"    // the findings as one offline page
)

const findingsFormat = "faultline/findings"

//go:embed findings.schema.json
var findingsSchema string

// FindingsSchema returns the JSON Schema of [FindingsFile].
func FindingsSchema() string { return findingsSchema }

// TestDir returns the directory below the root that holds the artifacts of a test.
func TestDir(pkg, test string) string { return filepath.Join(SafeName(pkg), SafeName(test)) }

// Findings is the result of a test's search: what it has found, and what it has tried.
// Its texts come from the program under test, so escape them with [Visible].
type Findings struct {
	Format    string `json:"format"`    // [Findings.Encode] sets it
	Version   int    `json:"version"`   // likewise
	Faultline string `json:"faultline"` // the version of faultline
	Package   string `json:"package"`   // the import path of the test's package
	Test      string `json:"test"`      // the full name of the test

	Summary      string    `json:"summary"`                // such as "3 findings in 435 runs"
	Runs         int       `json:"runs"`                   // how many runs the search has made
	AcceptedRuns int       `json:"accepted_runs,omitzero"` // how many had only accepted failures
	Findings     []Finding `json:"findings"`
	Recheck      string    `json:"recheck,omitempty"` // the command that checks a fix

	Tried     []Tried    `json:"tried,omitempty"`
	CallSites []CallSite `json:"call_sites,omitempty"`
	RunsLeft  int        `json:"runs_left,omitzero"` // the search needs at least so many more
	Progress  string     `json:"progress,omitempty"` // how far it has come, and how to finish it
	Warnings  []Remark   `json:"warnings,omitempty"`
	Notes     []Remark   `json:"notes,omitempty"`
}

// Finding is a group of failures that have one cause. One run stands for them all.
type Finding struct {
	Number    int        `json:"number"`              // counts from 1
	Harm      string     `json:"harm"`                // such as "lost update"
	Title     string     `json:"title"`               // what goes wrong, in one line
	Trigger   string     `json:"trigger,omitempty"`   // the mildest fault that it needs
	Locations []Location `json:"locations,omitempty"` // the first is the line to look at
	Runs      int        `json:"runs"`                // how many runs have failed in this way
	Related   []Related  `json:"related,omitempty"`   // the other failures in the group

	Details  string `json:"details,omitempty"`  // what the failure's message adds to the title
	Fault    string `json:"fault,omitempty"`    // the faults of the run, with their call sites
	Advice   string `json:"advice,omitempty"`   // what to change
	Stack    string `json:"stack,omitempty"`    // the stack of a panic or a data race
	Replay   string `json:"replay,omitempty"`   // the command that repeats the run
	Artifact string `json:"artifact,omitempty"` // the name of the run's directory in [TestDir]

	Pages  []string   `json:"pages,omitempty"` // the HTML files in that directory
	Shrunk *ShrunkRun `json:"shrunk,omitzero"` // nil unless the fields below describe a shrunk run

	Fates     []Fate     `json:"fates,omitempty"` // what has become of a workload's values
	Story     []string   `json:"story,omitempty"` // Steps as lines of text
	Steps     []Step     `json:"steps,omitempty"` // the story as data
	Exchanges []Exchange `json:"requests,omitempty"`
}

// ShrunkRun is the smaller run that stands for a [Finding].
type ShrunkRun struct {
	Reduction string `json:"reduction"`         // such as "1 of 39 faults"
	Details   string `json:"details,omitempty"` // as in the finding, for this run
	Replay    string `json:"replay,omitempty"`  // the command that repeats this run; empty without an artifact
}

// Place returns the line to look at, such as "store.go:170", or "" if there is none.
func (f *Finding) Place() string {
	if len(f.Locations) == 0 {
		return ""
	}
	return f.Locations[0].Source.Place
}

// Location is a line of the user's code that takes part in a finding.
type Location struct {
	Role   string `json:"role"`          // what happens there, such as "stale read"
	Line   int    `json:"line,omitzero"` // its number in the file
	Source Source `json:"source"`
}

// Related is a further failure of a finding.
type Related struct {
	Title  string `json:"title"`
	Runs   int    `json:"runs"`
	Replay string `json:"replay"`

	// These fields are set if one of the runs has had a report. They are as in a [Finding].
	Artifact     string   `json:"artifact,omitempty"`
	Pages        []string `json:"pages,omitempty"`
	Story        []string `json:"story,omitempty"`
	ShrunkReplay string   `json:"shrunk_replay,omitempty"` // repeats the run of the story, if that is a shrunk run
}

// Tried counts the cases of one kind that a search has.
type Tried struct {
	Kind  string `json:"kind"`  // a noun that fits All, such as "pairs of steps"
	All   int    `json:"all"`   // how many cases are known
	Begun int    `json:"begun"` // how many have had at least one run
}

// CallSite is a call at which a search injects faults. The lists name those faults.
type CallSite struct {
	Node   string   `json:"node"`
	Call   string   `json:"call"` // such as "the write at store.go:139"
	Failed []string `json:"failed,omitempty"`
	Passed []string `json:"passed,omitempty"` // they caused no failure, or an accepted failure
	Missed []string `json:"missed,omitempty"` // they did not fire
	Left   []string `json:"left,omitempty"`   // they were not tried
}

// Remark is a warning or a note.
type Remark struct {
	Text    string   `json:"text"`
	Similar []string `json:"similar,omitempty"` // further remarks with the same cause
	Replay  string   `json:"replay,omitempty"`  // repeats a run that shows the first remark, and saves its timeline
}

// Encode returns the content of [FindingsFile].
func (f *Findings) Encode() []byte {
	file := *f
	file.Format, file.Version = findingsFormat, Version
	file.Findings = append([]Finding{}, f.Findings...) // an empty list is not null
	var b bytes.Buffer
	enc := json.NewEncoder(&b)
	enc.SetEscapeHTML(false)
	enc.SetIndent("", "  ")
	_ = enc.Encode(file) // these types always encode
	return b.Bytes()
}

// ParseFindings reads the content of [FindingsFile]. Its errors begin with the name.
func ParseFindings(data []byte, name string) (*Findings, error) {
	d := strictjson.Document{File: name, Line: 1, Data: data}
	if err := d.Header(findingsFormat, Version); err != nil {
		return nil, err
	}
	f := &Findings{}
	if err := d.Decode(f); err != nil {
		return nil, err
	}
	return f, nil
}
