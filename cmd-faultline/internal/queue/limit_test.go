package queue

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
)

// serveAccount starts a server whose only account has these JetStream limits, and returns its URL.
func serveAccount(t *testing.T, limits string) string {
	t.Helper()
	dir := t.TempDir()
	file := filepath.Join(dir, "server.conf")
	config := fmt.Sprintf("listen: \"127.0.0.1:-1\"\njetstream { store_dir: %q }\nno_auth_user: u\naccounts { A { users: [{user: u}], jetstream { %s } } }\n", dir, limits)
	if err := os.WriteFile(file, []byte(config), 0o600); err != nil {
		t.Fatal(err)
	}
	options, err := server.ProcessConfigFile(file)
	if err != nil {
		t.Fatal(err)
	}
	options.NoLog, options.NoSigs = true, true
	s, err := server.NewServer(options)
	if err != nil {
		t.Fatal(err)
	}
	s.Start()
	t.Cleanup(func() { s.Shutdown(); s.WaitForShutdown() })
	if !s.ReadyForConnections(time.Minute) {
		t.Fatal("the server does not start")
	}
	return s.ClientURL()
}

func TestAccountRequiresMaxBytes(t *testing.T) {
	q, err := Connect(serveAccount(t, "max_bytes_required: true, max_file: 200MB"), "", quiet)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(q.Close)
	answer := ""
	err = echo(t, q).Do(t.Context(), []byte("job"), func(b []byte) error { answer = string(b); return nil })
	if err != nil || answer != "job" {
		t.Errorf("the answer is %q, %v", answer, err)
	}
}

func TestAccountWithoutRoom(t *testing.T) {
	_, err := Connect(serveAccount(t, "max_bytes_required: true, max_file: 1KB"), "", quiet)
	if err == nil || !strings.Contains(err.Error(), "refuses to create the queue") || strings.Contains(err.Error(), "starts one") {
		t.Errorf("the error is %v, want one about the account", err)
	}
}
