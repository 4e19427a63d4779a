package server

import (
	"context"
	"net"
	"path/filepath"
	"sync"
	"time"
)

// Serve lets real clients use the process until f returns. f gets the path of a Unix socket, where
// [Account] can log in without a password.
func (p *Process) Serve(f func(socket string) error) error {
	path := filepath.Join(p.dir.Dir, "clients")
	listener, err := net.Listen("unix", path)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(context.Background())
	r := &relay{process: p}
	var group sync.WaitGroup
	defer func() {
		cancel()
		_ = listener.Close()
		group.Wait()
	}()
	group.Go(func() {
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			group.Go(func() { r.serve(ctx, conn) })
		}
	})
	return f(path)
}

// relay connects real clients to a process, which runs one session at a time.
type relay struct {
	mu      sync.Mutex
	process *Process
}

// pollInterval is how often the waiting session of a real client gets a turn.
const pollInterval = 10 * time.Millisecond

func (r *relay) serve(ctx context.Context, conn net.Conn) {
	defer func() { _ = conn.Close() }()
	context.AfterFunc(ctx, func() { _ = conn.Close() })
	r.mu.Lock()
	s := r.process.open(isInternal)
	r.mu.Unlock()
	for buffer := make([]byte, 64<<10); ctx.Err() == nil; {
		_, _ = conn.Write(s.Output) // the next read fails too
		s.Output = nil
		switch s.State {
		case Exited:
			return
		case Reading:
			n, err := conn.Read(buffer)
			if err != nil {
				s.CloseInput()
			}
			r.run(s, buffer[:n], 0)
		default:
			time.Sleep(pollInterval)
			r.run(s, nil, pollInterval)
		}
	}
}

func (r *relay) run(s *Session, input []byte, waited time.Duration) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.process.waited += waited
	s.Run(input)
}
