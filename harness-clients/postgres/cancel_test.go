package postgres

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/jackc/pgx/v5/pgconn"
)

// TestCleanupDeadline cuts a client off while it sends a long statement. The cleanup of the connection
// has a deadline of 15 seconds. In v5.14.1, CancelRequestContextWatcherHandler clears that deadline.
func TestCleanupDeadline(t *testing.T) {
	if testing.Short() {
		t.Skip("builds a test binary with the simulated runtime")
	}
	faultline.ContinueSimulated(t)
	took := cleanupTime(t, options{connections: 1, cancel: 200 * time.Millisecond})
	if took < patience {
		t.Errorf("with CancelRequestContextWatcherHandler, the cleanup ends after %v; Library can use the handler too", took)
	} else {
		t.Logf("with CancelRequestContextWatcherHandler, the cleanup still waits after %v", took)
	}
	took = cleanupTime(t, options{connections: 1})
	t.Logf("with the default handler, the cleanup ends after %v", took)
	if took > 15*time.Second {
		t.Error("want at most 15s")
	}
}

const patience = 30 * time.Minute

// cleanupTime returns how long the cleanup goes on after the statement has failed, up to patience.
func cleanupTime(t *testing.T, o options) (took time.Duration) {
	t.Helper()
	measured := false
	out, err := faultline.Once(faultline.Options{Duration: patience + time.Minute}, 1, func(w *faultline.World) {
		w.GoServer("db", func(*faultline.Node) { serve() })
		w.GoClient("c1", func(*faultline.Client) {
			cutOff := time.After(2 * time.Second)
			time.Sleep(time.Second) // until the server is up
			config, err := o.config("db")
			if err != nil {
				panic(err)
			}
			conn, err := pgconn.ConnectConfig(context.Background(), &config.ConnConfig.Config)
			if err != nil {
				panic(err)
			}
			<-cutOff
			ctx, cancel := context.WithTimeout(context.Background(), 500*time.Millisecond)
			defer cancel()
			if conn.Exec(ctx, "SELECT '"+strings.Repeat("x", 1<<20)+"'").Close() == nil {
				panic("the statement has succeeded")
			}
			failed := time.Now()
			select {
			case <-conn.CleanupDone():
			case <-time.After(patience):
			}
			took, measured = time.Since(failed).Round(time.Second), true
		})
		// The cut ends after the time limit (2.5s) and before the write fails (2.7s). So the handler's
		// cancel request is lost, and that of the cleanup is answered.
		w.Script(fault.Fault{Kind: fault.Isolate, At: 1900 * time.Millisecond, For: 750 * time.Millisecond, Target: fault.Target{Nodes: []string{"c1"}}})
	})
	if err != nil {
		t.Fatal(err)
	}
	if out.Failure != nil || !measured {
		t.Fatalf("failure: %v; measured: %t", out.Failure, measured)
	}
	return took
}
