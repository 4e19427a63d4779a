package server

import (
	"fmt"
	"net"
	"strings"

	"github.com/hmdsefi/faultline/services/postgres/internal/wire"
)

// Exec runs scripts one after another in a session of the superuser, in real time.
func Exec(socketDir, database string, scripts ...string) error {
	conn, err := net.Dial("unix", socketIn(socketDir))
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close() }()
	err = exchange(conn, wire.Startup("user", "postgres", "database", database))
	for _, sql := range scripts {
		if err == nil {
			err = exchange(conn, wire.Script(sql))
		}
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
