package server

import (
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"syscall"

	"github.com/hmdsefi/faultline/services/postgres/internal/wire"
)

// Session is a session of the superuser that runs in real time.
type Session struct{ io.ReadWriteCloser }

// Dial opens a session.
func Dial(socketDir, database string) (Session, error) {
	socket, err := dialSocket(socketDir)
	if err != nil {
		return Session{}, err
	}
	conn := os.NewFile(uintptr(socket), "session")
	if err := exchange(conn, wire.Startup("user", "postgres", "database", database)); err != nil {
		return Session{}, errors.Join(err, conn.Close())
	}
	return Session{conn}, nil
}

// dialSocket connects to the server whose socket is in a directory. Under faultline test --with, package net would
// take it for the user's real server.
func dialSocket(dir string) (int, error) {
	socket, err := syscall.Socket(syscall.AF_UNIX, syscall.SOCK_STREAM|syscall.SOCK_CLOEXEC, 0)
	if err != nil {
		return -1, err
	}
	if err := syscall.Connect(socket, &syscall.SockaddrUnix{Name: socketIn(dir)}); err != nil {
		return -1, errors.Join(fmt.Errorf("cannot connect to %s: %w", socketIn(dir), err), syscall.Close(socket))
	}
	return socket, nil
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
func exchange(conn io.ReadWriter, request []byte) error {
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
