package clients

import (
	"bufio"
	"context"
	"errors"
	"io"
	"log"
	"net"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/faultline"
)

// bugs are mistakes of a small client, one for each check.
type bugs struct {
	noDeadline bool // wait for an answer as long as the connection lasts
	keepBroken bool // go on with a connection after an error
	keepLate   bool // go on with a connection whose last answer has not come in time
	ages       bool // wait for nothing once the client is old, which is after all faults
}

// small is a client that makes one call after another on one connection.
type small struct {
	bugs    bugs
	servers []string
	opened  time.Time

	mu     sync.Mutex
	conn   net.Conn
	reader *bufio.Reader
	next   int // server to connect to
}

func (s *small) Call(ctx context.Context, text string) (string, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := ctx.Err(); err != nil {
		return "", err
	}
	if s.bugs.ages && time.Since(s.opened) > 20*time.Second {
		select {}
	}
	if s.conn == nil {
		s.next++
		conn, err := net.DialTimeout("tcp", s.servers[s.next%len(s.servers)]+":80", 100*time.Millisecond)
		if err != nil {
			return "", err
		}
		s.conn, s.reader = conn, bufio.NewReader(conn)
	}
	if deadline, ok := ctx.Deadline(); ok && !s.bugs.noDeadline {
		_ = s.conn.SetDeadline(deadline)
	}
	_, err := io.WriteString(s.conn, text+"\n")
	var answer string
	if err == nil {
		answer, err = s.reader.ReadString('\n')
	}
	if late := (net.Error)(nil); err != nil && !s.bugs.keepBroken && (!s.bugs.keepLate || !errors.As(err, &late) || !late.Timeout()) {
		_ = s.conn.Close()
		s.conn = nil
	}
	return strings.TrimSuffix(answer, "\n"), err
}

func (s *small) Close() error { return nil }

// serveLines answers each line with itself.
func serveLines() {
	l, err := net.Listen("tcp", ":80")
	if err != nil {
		log.Fatal(err)
	}
	for {
		conn, err := l.Accept()
		if err != nil {
			log.Fatal(err)
		}
		go func() { _, _ = io.Copy(conn, conn) }()
	}
}

// TestFindsPlantedBugs demands that each check finds the bug that it is for.
func TestFindsPlantedBugs(t *testing.T) {
	if testing.Short() {
		t.Skip("runs many seeds")
	}
	faultline.ContinueSimulated(t)
	opt := options()
	opt.Seeds = 1000 // the search ends at the first seed that finds the bug
	planted := func(bugs bugs) func(w *faultline.World) {
		return func(w *faultline.World) {
			Setup(w, Library{Options: "a small client", Serve: serveLines, Open: func(servers []string) (Client, error) {
				return &small{bugs: bugs, servers: servers, opened: time.Now()}, nil
			}})
			w.Faults(Faults())
		}
	}
	t.Run("None", func(t *testing.T) { faultline.Run(t, options(), planted(bugs{})) })
	for _, p := range []struct {
		name  string
		bugs  bugs
		check string
	}{
		{"NoDeadline", bugs{noDeadline: true}, returns},
		{"Ages", bugs{ages: true}, returns},
		{"KeepBroken", bugs{keepBroken: true}, works},
		{"KeepLate", bugs{keepLate: true}, own},
	} {
		t.Run(p.name, func(t *testing.T) { faultline.ExpectFailure(t, opt, p.check, planted(p.bugs)) })
	}
}
