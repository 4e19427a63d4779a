// Package results has the lines of the file that FAULTLINE_RESULTS names.
package results

import (
	"cmp"
	"os"
)

// Line is one line of the FAULTLINE_RESULTS file.
type Line struct {
	Test    string `json:"test"`              // full name
	Package string `json:"package"`           // import path
	Seed    string `json:"seed"`              // 0x and sixteen hexadecimal digits
	Guided  string `json:"guided,omitempty"`  // of a guided run: all of its name, as FAULTLINE_SEED takes it
	Result  string `json:"result"`            // pass or fail
	Kind    string `json:"kind,omitempty"`    // kind of failure
	Check   string `json:"check,omitempty"`   // check that failed
	Site    string `json:"site,omitempty"`    // what distinguishes failures of a check
	Message string `json:"message,omitempty"` // failure message
	TimeNs  int64  `json:"time_ns"`           // virtual time of the failure or the end
	Event   uint64 `json:"event"`             // number of the event
	Hash    string `json:"hash,omitempty"`    // trace hash
}

// Append appends to a file, and creates it if necessary. It writes data in one piece, because
// other processes may append too.
func Append(path string, data []byte) error {
	f, err := os.OpenFile(path, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o644)
	if err != nil {
		return err
	}
	_, err = f.Write(data)
	return cmp.Or(err, f.Close())
}
