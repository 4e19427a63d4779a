// Package sockets is a chat room that sends each message to its members over WebSockets. It has
// one route for each of two libraries, and keeps its messages in memory.
package sockets

import (
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"sync"
	"time"

	coder "github.com/coder/websocket"
	gorilla "github.com/gorilla/websocket"
)

const (
	queueLength  = 16
	writeTimeout = time.Minute
	pingInterval = 10 * time.Minute
)

// Room has the messages and the members.
type Room struct {
	// WaitsForMembers plants a bug: a post waits for a member whose queue is full.
	WaitsForMembers bool

	mu       sync.Mutex
	messages []string
	members  []*member
}

type member struct {
	queue chan string
	gone  <-chan struct{}
	drop  context.CancelFunc
}

// Handler returns the routes of the room.
func (room *Room) Handler() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("POST /messages/{text}", room.post)
	mux.HandleFunc("GET /messages", room.list)
	mux.HandleFunc("GET /gorilla", room.joinWithGorilla)
	mux.HandleFunc("GET /coder", room.joinWithCoder)
	return mux
}

func (room *Room) post(_ http.ResponseWriter, r *http.Request) {
	room.mu.Lock()
	defer room.mu.Unlock()
	room.messages = append(room.messages, r.PathValue("text"))
	for _, m := range room.members {
		if len(m.queue) == queueLength && !room.WaitsForMembers {
			m.drop()
		}
		select {
		case m.queue <- r.PathValue("text"):
		case <-m.gone:
		}
	}
}

func (room *Room) list(w http.ResponseWriter, _ *http.Request) {
	room.mu.Lock()
	messages := slices.Clone(room.messages)
	room.mu.Unlock()
	_ = json.NewEncoder(w).Encode(messages)
}

// join adds a member. A handler calls it before the handshake, so that the member gets each message
// that is posted after the handshake.
func (room *Room) join(r *http.Request) *member {
	ctx, cancel := context.WithCancel(r.Context())
	m := &member{queue: make(chan string, queueLength), gone: ctx.Done(), drop: cancel}
	room.mu.Lock()
	defer room.mu.Unlock()
	room.members = append(room.members, m)
	return m
}

func (room *Room) leave(m *member) {
	m.drop()
	room.mu.Lock()
	defer room.mu.Unlock()
	room.members = slices.DeleteFunc(room.members, func(other *member) bool { return other == m })
}

// serve sends messages and pings to the member, until one of them fails or the member is gone.
func (m *member) serve(send func(string) error, ping func() error) {
	for err := error(nil); err == nil; {
		select {
		case text := <-m.queue:
			err = send(text)
		case <-time.After(pingInterval):
			err = ping()
		case <-m.gone:
			return
		}
	}
}

func (room *Room) joinWithGorilla(w http.ResponseWriter, r *http.Request) {
	m := room.join(r)
	defer room.leave(m)
	conn, err := new(gorilla.Upgrader).Upgrade(w, r, nil)
	if err != nil {
		return
	}
	defer func() { _ = conn.Close() }()
	go func() {
		defer m.drop()
		_, _, _ = conn.ReadMessage() // A member sends nothing, so this waits until it leaves.
	}()
	write := func(kind int, text string) error {
		_ = conn.SetWriteDeadline(time.Now().Add(writeTimeout))
		return conn.WriteMessage(kind, []byte(text))
	}
	send := func(text string) error { return write(gorilla.TextMessage, text) }
	m.serve(send, func() error { return write(gorilla.PingMessage, "") })
}

func (room *Room) joinWithCoder(w http.ResponseWriter, r *http.Request) {
	m := room.join(r)
	defer room.leave(m)
	conn, err := coder.Accept(w, r, nil)
	if err != nil {
		return
	}
	defer func() { _ = conn.CloseNow() }()
	ctx := conn.CloseRead(r.Context())
	context.AfterFunc(ctx, m.drop)
	inTime := func(write func(context.Context) error) error {
		limited, cancel := context.WithTimeout(ctx, writeTimeout)
		defer cancel()
		return write(limited)
	}
	send := func(text string) error {
		return inTime(func(ctx context.Context) error { return conn.Write(ctx, coder.MessageText, []byte(text)) })
	}
	m.serve(send, func() error { return inTime(conn.Ping) })
}
