package queue

import (
	"context"
	"errors"
	"net"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/cmd-faultline/internal/queue/queuetest"
)

// breakDisk keeps a server from creating files in its directory, as a full disk does. It does so
// during a job, because the server starts a new file when its last job is done.
func breakDisk(ctx context.Context, t *testing.T, s *Sender, dir string) (repair func() error) {
	t.Helper()
	aside := dir + ".aside"
	err := s.Do(ctx, []byte("seeds"), func([]byte) error { return errors.Join(os.Rename(dir, aside), os.WriteFile(dir, nil, 0o600)) })
	for load := (Load{Running: 1}); err == nil && load.Running > 0; time.Sleep(10 * time.Millisecond) {
		load, err = s.Load(ctx)
	}
	if err != nil {
		t.Fatal(err)
	}
	return func() error { return errors.Join(os.Remove(dir), os.Rename(aside, dir)) }
}

// send sends a job. The result gets nil once the job is answered, or an error.
func send(ctx context.Context, s *Sender) <-chan error {
	ended := make(chan error, 1)
	go func() {
		unanswered := errors.New("the job has no answer")
		err := s.Do(ctx, []byte("seeds"), func([]byte) error {
			unanswered = nil
			return nil
		})
		ended <- errors.Join(err, unanswered)
	}()
	return ended
}

// The server in this process goes on working if its disk does not.
func TestOwnServerNeedsNoDisk(t *testing.T) {
	t.Parallel()
	ctx, stop := context.WithTimeout(t.Context(), time.Minute)
	defer stop()
	dir := t.TempDir()
	s := echo(t, start(t, dir))
	breakDisk(ctx, t, s, dir)
	if err := <-send(ctx, s); err != nil {
		t.Error(err)
	}
}

// A sender says so if its server cannot write, and goes on when the server has restarted.
func TestServerHasFullDisk(t *testing.T) {
	t.Parallel()
	ctx, stop := context.WithTimeout(t.Context(), time.Minute)
	defer stop()
	dir := t.TempDir()
	server := queuetest.Serve(t, dir, 0)
	port := server.Addr().(*net.TCPAddr).Port
	said := make(chan string, 100)
	q, err := Connect(server.ClientURL(), "", func(text string) { said <- text })
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(q.Close)
	q.DeadAfter = 2 * time.Second
	s := echo(t, q)
	repair := breakDisk(ctx, t, s, dir)
	ended := send(ctx, s)
	hear := func(want string) {
		t.Helper()
		for text := ""; !strings.Contains(text, want); {
			select {
			case text = <-said:
			case <-ctx.Done():
				t.Fatalf("the sender does not say %q; the job ends with %v", want, <-ended)
			}
		}
	}
	hear("is connected, but stores no jobs")
	if load, err := s.Load(ctx); load.Unsent != 1 {
		t.Errorf("the load is %+v (%v), want one job that is not sent", load, err)
	}
	server.Shutdown()
	server.WaitForShutdown()
	if err := repair(); err != nil {
		t.Fatal(err)
	}
	queuetest.Serve(t, dir, port)
	hear("stores jobs again")
	if err := <-ended; err != nil {
		t.Error(err)
	}
}
