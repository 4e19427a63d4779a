package artifact

import (
	"fmt"
	"time"
)

// Fate says how a run has come to break a promise of a workload.
type Fate struct {
	Workload string `json:"workload,omitempty"` // such as "Keys"; empty if the whole system is harmed
	Harm     string `json:"harm"`               // such as "a read is stale"
	Cause    string `json:"cause"`              // such as "it has not reached the server"
	Headline string `json:"headline"`           // the wrong response, in one line
	Message  string `json:"message"`            // all that the checker has said

	Operations []int      `json:"operations,omitempty"` // the IDs of the operations that contradict each other
	Steps      []FateStep `json:"steps,omitempty"`      // what has led to the harm, in the order of time
	Notes      []string   `json:"notes,omitempty"`      // what could not be observed
	Values     []Trail    `json:"values,omitempty"`     // the values that were followed
}

// FateStep is a line in the summary of a [Fate].
type FateStep struct {
	Time   Duration `json:"time"`
	Record uint64   `json:"record,omitempty"` // the index of the trace's last record at that moment; 0 if it is not known
	Text   string   `json:"text"`
	Place  string   `json:"place,omitempty"` // a line of the user's code, such as "main.go:85"
	Source *Source  `json:"source,omitzero"` // that line with its code; may be nil
}

// Trail says where the bytes of a value were seen, up to the last response that contradicts it.
type Trail struct {
	Value     string     `json:"value"`
	Sightings []Sighting `json:"sightings,omitempty"`
}

// Sighting is a change of where a value is.
type Sighting struct {
	Kind   SightingKind `json:"kind"`
	Time   Duration     `json:"time"`
	Event  uint64       `json:"event"`
	Record uint64       `json:"record"` // the index of the trace's last record at that moment
	Node   string       `json:"node"`
	From   string       `json:"from,omitempty"`  // the node that has sent the value
	File   string       `json:"file,omitempty"`  // that has the value, or has had it
	Place  string       `json:"place,omitempty"` // the line that has sent, written or removed it
}

// SightingKind says what has happened to a value at a node.
type SightingKind string

// The kinds of sighting. A value is on a disk while some file has its bytes, even if the program can no longer reach them.
const (
	ValueReceived SightingKind = "received" // the program has read it from the network
	ValueWritten  SightingKind = "written"  // the disk has its first copy
	ValueSynced   SightingKind = "synced"   // a copy would survive a power loss
	ValueRemoved  SightingKind = "removed"  // the program has removed or overwritten the disk's last copy
	ValueLost     SightingKind = "lost"     // a crash or another fault has taken the disk's last copy
)

// Lines returns the steps as a table, and then the notes.
func (f *Fate) Lines() (lines []string) {
	width := 0
	timeOf := func(s FateStep) string { return fmt.Sprintf("%.3fs", time.Duration(s.Time).Seconds()) }
	for _, s := range f.Steps {
		width = max(width, len(timeOf(s)))
	}
	for _, s := range f.Steps {
		line := fmt.Sprintf("%*s  %s", width, timeOf(s), s.Text)
		if s.Place != "" {
			line += " (" + s.Place + ")"
		}
		lines = append(lines, line)
	}
	return append(lines, f.Notes...)
}
