package server

import (
	"errors"
	"fmt"
	"net"
	"strings"

	"github.com/hmdsefi/faultline/services/postgres/internal/wire"
)

// Session is a session of the superuser that runs in real time.
type Session struct{ net.Conn }

// Dial opens a session.
func Dial(socketDir, database string) (Session, error) {
	conn, err := net.Dial("unix", socketIn(socketDir))
	if err != nil {
		return Session{}, err
	}
	if err := exchange(conn, wire.Startup("user", "postgres", "database", database)); err != nil {
		return Session{}, errors.Join(err, conn.Close())
	}
	return Session{conn}, nil
}

// Exec runs statements as one query. rows are the input of COPY FROM STDIN; nil means none.
func (s Session) Exec(sql string, rows []byte) error {
	err := exchange(s, wire.Script(sql))
	if rows != nil && errors.Is(err, wire.ErrNeedsInput) {
		return exchange(s, wire.CopyInput(rows))
	}
	return err
}

// exchange sends a request and waits until the server is ready for the next one.
func exchange(conn net.Conn, request []byte) error {
	if _, err := conn.Write(request); err != nil {
		return err
	}
	var result wire.Result
	var received []byte
	for buffer := make([]byte, 16<<10); !result.Done; {
		n, err := conn.Read(buffer)
		received = append(received, buffer[:n]...)
		if result.Read(&received); err != nil && result.Err == nil {
			return fmt.Errorf("the server has closed the connection: %w", err)
		} else if err != nil {
			break
		}
	}
	return result.Err
}

// QuoteLiteral returns text as a string constant of SQL.
func QuoteLiteral(text string) string {
	return "E'" + strings.NewReplacer(`\`, `\\`, `'`, `''`).Replace(text) + "'"
}

// QuoteIdentifier returns a name as an identifier of SQL.
func QuoteIdentifier(name string) string { return `"` + strings.ReplaceAll(name, `"`, `""`) + `"` }
