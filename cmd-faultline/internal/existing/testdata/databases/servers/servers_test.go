// Package servers uses the server at the address in PGHOST and PGPORT.
package servers

import (
	"context"
	"os"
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
