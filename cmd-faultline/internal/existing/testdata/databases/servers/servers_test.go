// Package servers uses the server at the address in PGHOST and PGPORT.
package servers

import (
	"context"
	"net"
	"os"
	"path/filepath"
	"runtime/debug"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
)

func connect(t *testing.T, database string, statements ...string) *pgx.Conn {
	conn, err := pgx.Connect(t.Context(), "user=clerk dbname="+database)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close(context.Background()) })
	for _, sql := range statements {
		if _, err := conn.Exec(t.Context(), sql); err != nil {
			t.Fatal(err)
		}
	}
	return conn
}

func TestDatabases(t *testing.T) {
	_ = connect(t, "shop", "CREATE TABLE items (n int)").Close(t.Context())
	admin := connect(t, "postgres", "CREATE DATABASE copy TEMPLATE shop", "CREATE DATABASE empty", "DROP DATABASE shop", "CHECKPOINT")
	connect(t, "copy", "SELECT FROM items")
	if _, err := admin.Exec(t.Context(), "DROP DATABASE copy"); err == nil || !strings.Contains(err.Error(), "other users") {
		t.Errorf("got %v for a database with a session", err)
	}
	connect(t, "empty", "CREATE TABLE items (n int)", "DROP DATABASE copy WITH (FORCE)")
}

// Without short steps, the held statement would wait for 50 statements of 100 µs each.
func TestHoldFiresNoTimeout(t *testing.T) {
	busy, hurried := connect(t, "shop"), connect(t, "shop")
	var wg sync.WaitGroup
	defer wg.Wait()
	wg.Go(func() {
		for range 50 {
			_ = busy.Ping(t.Context())
		}
	})
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Millisecond)
	defer cancel()
	if _, err := hurried.Exec(ctx, "SELECT 1"); err != nil {
		t.Error(err)
	}
}

// Each run leaves as much behind as it can, and the next run must find none of it.
func TestStartsAfresh(t *testing.T) {
	connect(t, "shop", "CREATE ROLE other", "CREATE TABLE items AS SELECT generate_series(1, 5000) AS n")
	left, err := pgx.Connect(t.Context(), "user=clerk dbname=shop")
	if err != nil {
		t.Fatal(err)
	}
	if _, err := left.Exec(t.Context(), "CREATE TEMP TABLE notes (n int); SELECT pg_advisory_lock(1); BEGIN; LOCK items"); err != nil {
		t.Error(err)
	}
}

// The addresses in a stack trace differ between the runs of a seed.
func TestStoresStackTrace(t *testing.T) {
	conn := connect(t, "shop", "CREATE TABLE errors (trace text)")
	if _, err := conn.Exec(t.Context(), "INSERT INTO errors VALUES ($1) RETURNING trace", debug.Stack()); err != nil {
		t.Error(err)
	}
}

func TestFailsForTLS(t *testing.T) {
	if _, err := pgx.Connect(t.Context(), "user=clerk sslmode=require"); err != nil {
		t.Error(err)
	}
}

func TestFailsForBackground(t *testing.T) { connect(t, "shop", "SELECT pg_reload_conf()") }

func TestFailsForProgram(t *testing.T) { connect(t, "shop", "COPY (SELECT 1) TO PROGRAM 'true'") }

// Nobody listens at this socket of a container engine.
func TestFailsForContainers(t *testing.T) {
	connect(t, "shop")
	if _, err := net.Dial("unix", filepath.Join(t.TempDir(), "docker.sock")); err != nil {
		t.Error(err)
	}
}

func TestSetAsideAfterDial(t *testing.T) {
	connect(t, "shop")
	testing.AllocsPerRun(1, func() {})
}

func TestSetAsideBeforeDial(t *testing.T) {
	testing.AllocsPerRun(1, func() {})
	connect(t, "shop")
}

func TestSetAsideWithoutDial(t *testing.T) {
	testing.AllocsPerRun(1, func() {})
	if host := os.Getenv("PGHOST"); !strings.HasPrefix(host, "/") {
		t.Errorf("a child process would dial %s", host)
	}
}
