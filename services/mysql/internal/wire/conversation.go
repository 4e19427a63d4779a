package wire

import (
	"bytes"

	"github.com/hmdsefi/faultline/internal/runner/sqlnode"
	"github.com/hmdsefi/faultline/internal/sqltext"
)

// These are the commands of a client.
const (
	comQuit            = 0x01
	comQuery           = 0x03
	comFieldList       = 0x04
	comShutdown        = 0x08
	comStatistics      = 0x09
	comChangeUser      = 0x11
	comBinlogDump      = 0x12
	comRegisterReplica = 0x15
	comPrepare         = 0x16
	comExecute         = 0x17
	comSendLongData    = 0x18
	comCloseStatement  = 0x19
	comFetch           = 0x1c
	comBinlogDumpGTID  = 0x1e
	comResetConnection = 0x1f
)

// These are flags of a session's status.
const (
	statusInTransaction      = 1 << 0
	statusMoreResults        = 1 << 3
	statusCursorExists       = 1 << 6
	statusNoBackslashEscapes = 1 << 9
)

// phase says which packet comes next.
type phase int

const (
	idle                phase = iota // a command
	awaitingResult                   // the start of a result
	awaitingColumns                  // a column of a result
	awaitingRows                     // a row
	awaitingDefinitions              // a parameter or a column of a prepared statement
	awaitingUpload                   // a part of the client's file
)

// Conversation follows the packets of a session after its login. The zero value is ready to use.
type Conversation struct {
	// KeepsAllRows is needed for [Conversation.Table].
	KeepsAllRows bool

	prepared map[uint64]*prepared
	status   uint64
	phase    phase
	lists    int // how many lists of definitions have not ended

	// These fields describe the current or last command.
	command byte
	sql     string
	values  []string // its parameters, as literals for readers
	outcome outcome
}

// outcome is what a command has returned so far.
type outcome struct {
	columns    []column
	rows       [][]byte
	count      int  // how many rows it has returned or changed
	hasMatched bool // an UPDATE has found rows, even if it has changed none
	hasFailed  bool
}

// FromClient notes a packet of the client. It reports whether the packet begins a command.
func (c *Conversation) FromClient(p Packet) bool {
	if c.phase == awaitingUpload {
		if len(p.Payload) == 0 {
			c.phase = awaitingResult
		}
		return false
	}
	r := &reader{p.Payload}
	c.command, c.phase = byte(r.uint(1)), awaitingResult
	c.sql, c.values, c.outcome = "", nil, outcome{}
	switch c.command {
	case comQuery, comPrepare:
		c.sql = string(r.rest)
	case comExecute:
		if statement := c.prepared[r.uint(4)]; statement != nil {
			c.sql, c.values = statement.sql, statement.bind(r)
		}
	case comSendLongData:
		if statement := c.prepared[r.uint(4)]; statement != nil {
			statement.addLongData(r)
		}
		c.phase = idle
	case comCloseStatement:
		delete(c.prepared, r.uint(4))
		c.phase = idle
	case comQuit:
		c.phase = idle
	case comFieldList, comFetch:
		c.phase = awaitingRows
	}
	return true
}

// FromServer notes a packet of the server.
func (c *Conversation) FromServer(p Packet) {
	switch err := p.Err(); {
	case err != nil:
		c.phase, c.outcome = idle, outcome{hasFailed: true}
		if err.Number == Deadlock { // an error has no status
			c.status &^= statusInTransaction
		}
	case p.isEOF():
		c.endList(p)
	case c.phase == awaitingResult:
		c.beginResult(p)
	case c.phase == awaitingColumns:
		c.outcome.columns = append(c.outcome.columns, readColumn(p))
	case c.phase == awaitingRows:
		c.outcome.count++
		if c.KeepsAllRows || len(c.outcome.rows) < sqltext.MaxRows {
			c.outcome.rows = append(c.outcome.rows, p.Payload)
		}
	}
}

func (c *Conversation) beginResult(p Packet) {
	switch {
	case c.command == comStatistics:
		c.phase = idle
	case c.command == comPrepare && p.IsOK():
		c.addPrepared(&reader{p.Payload[1:]})
	case p.IsOK():
		c.readOK(&reader{p.Payload[1:]})
	case p.beginsWith(headerUpload):
		c.phase = awaitingUpload
	default:
		c.phase, c.outcome = awaitingColumns, outcome{}
	}
}

func (c *Conversation) readOK(r *reader) {
	count := int(r.length())
	r.length() // the last inserted ID
	c.status = r.uint(2)
	if count > 0 { // otherwise the rows of a CALL or a script remain its outcome
		c.outcome = outcome{count: count}
	}
	_, matched, isUpdate := bytes.Cut(r.rest, []byte("Rows matched: "))
	c.outcome.hasMatched = isUpdate && !bytes.HasPrefix(matched, []byte("0"))
	c.endResult()
}

func (c *Conversation) addPrepared(r *reader) {
	id, columns, parameters := r.uint(4), r.uint(2), r.uint(2)
	if c.prepared == nil {
		c.prepared = map[uint64]*prepared{}
	}
	c.prepared[id] = &prepared{sql: c.sql, parameters: make([]parameter, parameters)}
	c.phase, c.lists = idle, int(min(columns, 1)+min(parameters, 1))
	if c.lists > 0 {
		c.phase = awaitingDefinitions
	}
}

func (c *Conversation) endList(p Packet) {
	r := reader{p.Payload}
	r.bytes(3) // the header and the number of warnings
	c.status = r.uint(2)
	switch {
	case c.phase == awaitingDefinitions && c.lists > 1:
		c.lists--
	case c.phase == awaitingColumns && c.status&statusCursorExists == 0:
		c.phase = awaitingRows
	default:
		c.endResult()
	}
}

func (c *Conversation) endResult() {
	c.phase = idle
	if c.status&statusMoreResults != 0 {
		c.phase = awaitingResult
	}
}

// IsIdle reports whether the last command has its whole response.
func (c *Conversation) IsIdle() bool { return c.phase == idle }

// InTransaction reports whether the last response has left a transaction open.
func (c *Conversation) InTransaction() bool { return c.status&statusInTransaction != 0 }

// NoBackslashEscapes reports whether the session has the SQL mode of that name.
func (c *Conversation) NoBackslashEscapes() bool { return c.status&statusNoBackslashEscapes != 0 }

// Runs reports whether the command runs a statement.
func (c *Conversation) Runs() bool { return c.command == comQuery || c.command == comExecute }

// Resets reports whether the command resets the session.
func (c *Conversation) Resets() bool { return c.command == comResetConnection }

// SQL returns the statement that the command prepares or runs, or "".
func (c *Conversation) SQL() string { return c.sql }

// Unsupported names the feature of a command that is not simulated, or returns "".
func (c *Conversation) Unsupported() string {
	switch c.command {
	case comBinlogDump, comBinlogDumpGTID, comRegisterReplica:
		return "replication"
	case comChangeUser:
		return "COM_CHANGE_USER"
	case comShutdown:
		return "COM_SHUTDOWN"
	}
	return ""
}

// Table returns the result of a [Query]. NULL is an empty string.
func (c *Conversation) Table() (table sqlnode.Table) {
	for _, column := range c.outcome.columns {
		table.Columns = append(table.Columns, column.name)
	}
	for _, payload := range c.outcome.rows {
		r, row := reader{payload}, make([]string, len(table.Columns))
		for i := range row {
			if !r.skipNull() {
				row[i] = string(r.text())
			}
		}
		table.Rows = append(table.Rows, row)
	}
	return table
}
