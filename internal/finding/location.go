package finding

// Location is the place in the user's code that a finding points at. It is zero if the failure
// shows no such place.
type Location struct {
	// At is the line to look at first. A summary shows only this line.
	At Line `json:"at,omitzero"`
	// Other is the other side, such as the write that follows a stale read. It may be zero.
	Other Line `json:"other,omitzero"`
	// Via has the lines behind At and Other, if helpers make the calls. At and Other are then in
	// the function that holds both sides.
	Via []Line `json:"via,omitempty"`
}

// Line is a line of the user's code.
type Line struct {
	// Place is the line as stories name it, such as "order.go:71" or "service/order.go:71".
	Place string `json:"place"`
	Role  Role   `json:"role"`

	// These fields are zero if the source cannot be read.
	File     string `json:"file,omitempty"` // an absolute path
	Number   int    `json:"line,omitempty"`
	Function string `json:"function,omitempty"`
}

// Role says what happens at a line. It is a label for people, such as "stale read".
type Role string

// The roles of lines.
const (
	FaultStrikes    Role = "fault"
	StaleRead       Role = "stale read"
	Write           Role = "write"
	UnsyncedWrite   Role = "unsynced write"
	FillsCache      Role = "cache fill"
	ReadsBody       Role = "read of the body"
	Overtaken       Role = "overtaken"
	Waits           Role = "wait"
	Blocks          Role = "blocks requests"
	Begins          Role = "start of the transaction"
	LastCall        Role = "last call"
	FailedStatement Role = "failed statement"
	FailedAccess    Role = "failed access"
	RivalsWrite     Role = "write of the rival"
	HandlesSignal   Role = "signal handler"
	Panics          Role = "panic"
	Exits           Role = "exit"
	Responds        Role = "response"
	Confirms        Role = "confirmation"
	Removes         Role = "removal"
	Resends         Role = "second send"
	Helps           Role = "helper"
	Calls           Role = "caller"
	Accesses        Role = "access"
)

// Lines returns all lines of the location, in the order in which a report shows them.
func (l Location) Lines() (lines []Line) {
	for _, line := range append([]Line{l.At, l.Other}, l.Via...) {
		if line.Place != "" {
			lines = append(lines, line)
		}
	}
	return lines
}
