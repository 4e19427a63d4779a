// Package wire reads and writes the few messages of PostgreSQL's protocol that the node of a database
// looks at. All functions accept malformed input, because clients are under test.
package wire

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
)

// Types of messages from the client.
const (
	Bind     = 'B'
	CopyData = 'd'
	CopyDone = 'c'
	Describe = 'D'
	Execute  = 'E'
	Flush    = 'H'
	Parse    = 'P'
	Query    = 'Q'
	Sync     = 'S'
)

// Types of messages from the server.
const (
	BackendKeyData       = 'K'
	CommandComplete      = 'C'
	CopyInResponse       = 'G'
	DataRow              = 'D'
	ErrorResponse        = 'E'
	ParameterDescription = 't'
	ParseComplete        = '1'
	ReadyForQuery        = 'Z'
	RowDescription       = 'T'
)

// Codes of the messages that open a connection.
const (
	protocol3     = 3 << 16
	CancelRequest = 80877102
	SSLRequest    = 80877103
	GSSRequest    = 80877104
)

// Message is a whole message, with its type and length.
type Message []byte

// Type returns the type of the message.
func (m Message) Type() byte { return m[0] }

// Body returns a reader for the fields of the message.
func (m Message) Body() *Reader { return &Reader{m[5:]} }

// Cut removes the first message from a buffer. It returns nil if the message is not complete.
func Cut(buffer *[]byte) Message { return cut(buffer, 1) }

// CutStartup is Cut for the messages that open a connection, which have no type.
func CutStartup(buffer *[]byte) []byte { return cut(buffer, 0) }

func cut(buffer *[]byte, lengthAt int) []byte {
	b := *buffer
	if len(b) < lengthAt+4 {
		return nil
	}
	size := lengthAt + max(4, int(int32(binary.BigEndian.Uint32(b[lengthAt:]))))
	if len(b) < size {
		return nil
	}
	*buffer = b[size:]
	return b[:size:size]
}

// Reader reads the fields of a message. Fields beyond the end are zero.
type Reader struct{ Rest []byte }

// Bytes reads up to n bytes.
func (r *Reader) Bytes(n int) []byte {
	n = min(max(n, 0), len(r.Rest))
	b := r.Rest[:n]
	r.Rest = r.Rest[n:]
	return b
}

// Int reads a signed integer of that many bytes.
func (r *Reader) Int(size int) int64 {
	var v int64
	for i, b := range r.Bytes(size) {
		if v = v<<8 | int64(b); i == 0 {
			v = int64(int8(b))
		}
	}
	return v
}

// count reads the length of a list. It is unsigned: a statement can have 65,535 parameters.
func (r *Reader) count() uint16 { return uint16(r.Int(2)) }

// ints reads a count, and that many integers of a size.
func (r *Reader) ints(size int) (list []int64) {
	for range r.count() {
		list = append(list, r.Int(size))
	}
	return list
}

// Text reads a string that ends with a zero byte.
func (r *Reader) Text() string {
	text, rest, _ := bytes.Cut(r.Rest, []byte{0})
	r.Rest = rest
	return string(text)
}

// Values reads the values of a row, or the parameters of a statement. NULL is nil.
func (r *Reader) Values() [][]byte {
	var values [][]byte
	for range r.count() {
		var value []byte
		if size := r.Int(4); size >= 0 {
			value = r.Bytes(int(size))
		}
		values = append(values, value)
	}
	return values
}

// encode makes a message from strings, which end with a zero byte, bytes, and integers.
func encode(kind byte, fields ...any) Message {
	m := []byte{kind, 0, 0, 0, 0}
	for _, field := range fields {
		if text, ok := field.(string); ok {
			field = append([]byte(text), 0)
		}
		var err error
		if m, err = binary.Append(m, binary.BigEndian, field); err != nil {
			panic(err) // a field of another type
		}
	}
	binary.BigEndian.PutUint32(m[1:], uint32(len(m)-1))
	return m
}

// Startup returns the message that opens a session. parameters are names and values in turn.
func Startup(parameters ...string) []byte {
	fields := []any{int32(protocol3)}
	for _, p := range parameters {
		fields = append(fields, p)
	}
	return encode(0, append(fields, "")...)[1:]
}

// StartupParameters returns the user and the database that a startup message asks for.
func StartupParameters(startup []byte) (user, database string) {
	r := Reader{startup}
	r.Bytes(8) // its length and its version
	for len(r.Rest) > 0 {
		switch name, value := r.Text(), r.Text(); name {
		case "user":
			user = value
		case "database":
			database = value
		}
	}
	return user, cmp.Or(database, user)
}

// Script returns the message that runs any number of statements.
func Script(sql string) []byte { return encode(Query, sql) }

// FlushOutput returns the message that makes a server send the output that it has collected.
func FlushOutput() []byte { return encode(Flush) }

// ContinuesBatch reports whether the messages of a client run a statement before they ask for any output.
func ContinuesBatch(messages []byte) bool {
	for m := Cut(&messages); m != nil; m = Cut(&messages) {
		switch m.Type() {
		case Execute:
			return true
		case Sync, Flush, Query:
			return false
		}
	}
	return false
}

// CopyInput returns the messages that carry all input of COPY FROM STDIN.
func CopyInput(rows []byte) []byte { return append(encode(CopyData, rows), encode(CopyDone)...) }

// Statement returns the messages that run one statement with parameters, and return its rows as text.
func Statement(sql string, parameters []string) []byte {
	bind := []any{"", "", int16(0), int16(len(parameters))}
	for _, p := range parameters {
		bind = append(bind, int32(len(p)), []byte(p))
	}
	return bytes.Join([][]byte{
		encode(Parse, "", sql, int16(0)), encode(Bind, append(bind, int16(0))...), encode(Describe, "P"), encode(Execute, "", int32(0)), encode(Sync),
	}, nil)
}

// Error is an error that the server reports.
type Error struct {
	Code     string // SQLSTATE
	Message  string
	Position int // of the character in the statement, from 1; 0 if there is none
}

func (e *Error) Error() string { return fmt.Sprintf("%s (SQLSTATE %s)", e.Message, e.Code) }

// DecodeError decodes an ErrorResponse.
func DecodeError(m Message) *Error {
	e := &Error{}
	for r := m.Body(); len(r.Rest) > 0; {
		switch field, value := r.Int(1), r.Text(); field {
		case 'C':
			e.Code = value
		case 'M':
			e.Message = value
		case 'P':
			_, _ = fmt.Sscan(value, &e.Position) // it stays 0
		}
	}
	return e
}

// Fatal returns the ErrorResponse that ends a session with this error.
func (e *Error) Fatal() Message {
	return encode(ErrorResponse, "SFATAL", "VFATAL", "C"+e.Code, "M"+e.Message, "")
}

// ErrNeedsInput is the result of a statement that waits for [CopyInput].
var ErrNeedsInput = errors.New("COPY FROM STDIN has no input here; use INSERT, or the output of pg_dump")

// Result collects the answer to a script or a statement.
type Result struct {
	Columns []string   // their names
	Rows    [][]string // NULL is an empty string
	Err     error
	Done    bool // the server is ready for the next query
}

// Read removes the complete messages from a buffer and adds them to the result.
func (r *Result) Read(buffer *[]byte) {
	for m := Cut(buffer); m != nil; m = Cut(buffer) {
		switch m.Type() {
		case RowDescription:
			body := m.Body()
			r.Columns = make([]string, body.count())
			for i := range r.Columns {
				r.Columns[i] = body.Text()
				body.Bytes(18) // its table, type and format
			}
		case DataRow:
			var row []string
			for _, value := range m.Body().Values() {
				row = append(row, string(value))
			}
			r.Rows = append(r.Rows, row)
		case ErrorResponse:
			r.Err = DecodeError(m)
		case CopyInResponse:
			r.Err, r.Done = ErrNeedsInput, true
		case ReadyForQuery:
			r.Done = true
		}
	}
}
