package postgres_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/services/postgres"
	"github.com/hmdsefi/faultline/services/postgres/internal/server"
	"github.com/hmdsefi/faultline/services/postgres/internal/wire"
)

func TestNothingIsWrittenOutside(t *testing.T) {
	outside, err := filepath.EvalSymlinks(t.TempDir())
	// The server can be another user.
	if err := errors.Join(err, os.Chmod(outside, 0o777), os.Chmod(filepath.Dir(outside), 0o755)); err != nil { //nolint:gosec // see above
		t.Fatal(err)
	}
	const write = "not simulated: a write to OUTSIDE"
	for script, want := range map[string]string{
		"COPY (SELECT 1) TO 'OUTSIDE/rows'":                                             "Options.Schema: " + write + "/rows, which is outside",
		"SELECT lo_create(7); SELECT lo_export(7, '../../../..OUTSIDE/object')":         write + "/object",
		"DO $$ BEGIN COPY (SELECT 1) TO 'OUTSIDE/a'; EXCEPTION WHEN OTHERS THEN END $$": write + "/a",
		"CREATE TABLESPACE far LOCATION 'OUTSIDE'":                                      write + ", which",
		"ALTER SYSTEM SET external_pid_file = 'OUTSIDE/pid'":                            write + "/pid",
		"COPY (SELECT 1) TO PROGRAM 'cat >OUTSIDE/piped'":                               `not simulated: the program "cat >OUTSIDE/piped"`,
	} {
		_, err := query(t, postgres.Options{Schema: strings.ReplaceAll(script, "OUTSIDE", outside)}, "SELECT 1")
		if got := strings.ReplaceAll(fmt.Sprint(err), outside, "OUTSIDE"); !strings.Contains(got, want) {
			t.Errorf("%s: the error is %s, want %s", script, got, want)
		}
	}
	if left, err := os.ReadDir(outside); err != nil || len(left) > 0 {
		t.Errorf("the server has left %v (%v)", left, err)
	}
}

func TestNoOtherServerIsReached(t *testing.T) {
	listener, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = listener.Close() }()
	address := listener.Addr().String()
	var isReached atomic.Bool
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			isReached.Store(true)
			_ = conn.Close()
		}
	}()
	const foreignTable = `CREATE EXTENSION postgres_fdw;
		CREATE SERVER far FOREIGN DATA WRAPPER postgres_fdw OPTIONS (host '127.0.0.1', port 'PORT');
		CREATE USER MAPPING FOR CURRENT_USER SERVER far;
		CREATE FOREIGN TABLE t (n int) SERVER far;
		SELECT * FROM t`
	for _, script := range []string{"CREATE EXTENSION dblink; SELECT dblink_connect('host=127.0.0.1 port=PORT')", foreignTable} {
		_, port, _ := strings.Cut(address, ":")
		_, err := query(t, postgres.Options{Schema: strings.ReplaceAll(script, "PORT", port)}, "SELECT 1")
		if want := "not simulated: a connection from the private server to " + address; !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: the error is %v, want %s", script, err, want)
		}
	}
	if isReached.Load() {
		t.Error("the server has connected to the listener")
	}
}

// The run fails, although neither the program nor the migration looks at its error.
func TestIgnoredWriteOutsideFails(t *testing.T) {
	file := filepath.Join(t.TempDir(), "rows")
	statement, want := "COPY (SELECT 1) TO '"+file+"'", "not simulated: a write to "+file
	migrate := func(_ context.Context, address string) error {
		u, err := url.Parse(address)
		if err != nil {
			return err
		}
		session, err := server.Dial(u.Query().Get("host"), "app")
		if err != nil {
			return err
		}
		_ = session.Exec(statement, nil)
		return session.Close()
	}
	if _, err := query(t, postgres.Options{Migrate: migrate}, "SELECT 1"); !strings.Contains(fmt.Sprint(err), want) {
		t.Errorf("the setup ends with %v, want %s", err, want)
	}

	out, err := faultline.Once(faultline.Options{Duration: time.Second}, 1, func(w *faultline.World) {
		w.Faults(nil)
		postgres.Add(w, "db", postgres.Options{})
		w.GoClient("client", func(*faultline.Client) {
			conn, err := net.Dial("tcp", "db:5432")
			if err != nil {
				panic(err)
			}
			_, _ = conn.Write(append(wire.Startup("user", "postgres", "database", "app"), wire.Script(statement)...))
			_, _ = io.Copy(io.Discard, conn)
		})
	})
	if got := fmt.Sprint(out.Failure); err != nil || !strings.Contains(got, want) || !strings.Contains(got, statement) {
		t.Errorf("the run ends with %s and %v, want %s", got, err, want)
	}
}

func TestHarmlessWritesWork(t *testing.T) {
	const schema = "COPY (SELECT 1) TO '/dev/null'; SELECT lo_from_bytea(7, 'kept'); SELECT lo_export(7, 'object')"
	if got, err := query(t, postgres.Options{Schema: schema}, "SELECT pg_read_file('object')"); err != nil || got != "[[kept]]" {
		t.Errorf("got %s, %v", got, err)
	}
}
