package main

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/jackc/pgx/v5"
)

const (
	maxSubscribers = 20 // of each replica
	heartbeat      = 15 * time.Second
)

// feed streams the changes of domains as server-sent events. A trigger announces each change at its
// commit, so a subscriber gets the changes of all replicas in one order.
//
// Each subscriber listens on a connection of its own, outside the pool. A slow subscriber therefore
// holds up nobody else. If that connection breaks, the stream ends, so it never has a silent gap.
type feed struct {
	stopping context.Context // ends all streams, which Server.Shutdown would otherwise wait for
	database *pgx.ConnConfig
	slots    chan struct{}
}

func newFeed(stopping context.Context, database *pgx.ConnConfig) *feed {
	return &feed{stopping, database, make(chan struct{}, maxSubscribers)}
}

func (f *feed) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	select {
	case f.slots <- struct{}{}:
		defer func() { <-f.slots }()
	default:
		http.Error(w, "too many subscribers", http.StatusServiceUnavailable)
		return
	}
	ctx, cancel := context.WithCancel(r.Context())
	defer cancel()
	defer context.AfterFunc(f.stopping, cancel)()

	// The header follows LISTEN, so a client that has the header misses no later change.
	conn, err := f.listen(ctx)
	if err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
		return
	}
	defer disconnect(conn)
	w.Header().Set("Content-Type", "text/event-stream")
	w.Header().Set("Cache-Control", "no-store")
	for message := ": subscribed\n\n"; err == nil; message, err = nextMessage(ctx, conn) {
		if send(w, message) != nil {
			return
		}
	}
	// The server still has to write the end of the response. If that fails, the stream ends too.
	_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(timeout))
}

func (f *feed) listen(ctx context.Context) (*pgx.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	conn, err := pgx.ConnectConfig(ctx, f.database)
	if err != nil {
		return nil, err
	}
	if _, err := conn.Exec(ctx, "LISTEN domains"); err != nil {
		disconnect(conn)
		return nil, err
	}
	return conn, nil
}

func disconnect(conn *pgx.Conn) {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	_ = conn.Close(ctx) // The socket is closed even after an error.
}

// nextMessage waits for a change. After a quiet time it checks the connection, and returns a heartbeat.
func nextMessage(ctx context.Context, conn *pgx.Conn) (string, error) {
	waiting, stopWaiting := context.WithTimeout(ctx, heartbeat)
	defer stopWaiting()
	change, err := conn.WaitForNotification(waiting)
	switch {
	case err == nil:
		return fmt.Sprintf("data: %s\n\n", change.Payload), nil
	case ctx.Err() != nil || waiting.Err() == nil:
		return "", err
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	return ": heartbeat\n\n", conn.Ping(ctx)
}

// send fails if the subscriber does not take a message in time.
func send(w http.ResponseWriter, message string) error {
	response := http.NewResponseController(w)
	if err := response.SetWriteDeadline(time.Now().Add(timeout)); err != nil {
		return err
	}
	if _, err := io.WriteString(w, message); err != nil {
		return err
	}
	return response.Flush()
}
