package fact

import "github.com/hmdsefi/faultline/kernel"

// Task is a request that a server of package net/http has given to its handler. The goroutines that the handler starts
// serve the same task. Work with the zero Task is a job of its program, and its [Goroutine] names it.
type Task struct {
	Number     int        `json:"number"`              // in the run, from 1
	Text       string     `json:"text"`                // such as "PUT /orders/7?notify=1"
	Connection Connection `json:"connection,omitzero"` // on which it has arrived; zero if that is not known
}

// Call is a call of a program that has no record of its own, because such a record would change the hashes of pins.
type Call struct {
	Node   string      `json:"node"`
	Before uint64      `json:"before"`          // the index of the first record after its beginning
	Ended  kernel.Time `json:"ended,omitempty"` // 0 if it has not returned
	Error  string      `json:"error,omitempty"`

	By    Goroutine `json:"by,omitzero"` // zero for a goroutine that the standard library has started
	For   Task      `json:"for,omitzero"`
	Lines []string  `json:"lines,omitempty"` // of the user's code, the innermost first
}

// Statement is a statement that package database/sql has given to a database within the process, such as SQLite.
// Whatever begins or ends a transaction has the text BEGIN, COMMIT or ROLLBACK.
type Statement struct {
	Call
	Session     int `json:"session"`               // numbers the connections to such databases in the run, from 1
	Transaction int `json:"transaction,omitempty"` // numbers their transactions likewise; 0 outside a transaction

	Text   string   `json:"text"`           // as the program has written it, unless it is very long
	Args   []string `json:"args,omitempty"` // as literals of SQL; long values are shortened
	Brief  string   `json:"brief"`          // in one short line, with the arguments in place
	Access Access   `json:"access,omitzero"`

	Result string `json:"result,omitempty"`  // such as "id=7, name='x'", "3 rows" or "no rows"
	NoRows bool   `json:"no_rows,omitempty"` // the program has seen it find or change no row
}

// RoundTrip is a request that package net/http has sent over TLS, and that no [Packet] shows. It ends when the header
// of its response arrives.
type RoundTrip struct {
	Call
	Peer   string `json:"peer"`             // the node that serves it
	Text   string `json:"text"`             // such as "POST /v1/charges"
	Status string `json:"status,omitempty"` // such as "200 OK"
}

// Caller is the code that asks for an operation on a file.
type Caller struct {
	Lines      []string `json:"lines,omitempty"`       // of the user's code, the innermost first
	InDatabase bool     `json:"in_database,omitempty"` // the operation is part of a [Statement]
}
