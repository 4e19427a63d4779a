//nolint:staticcheck // x/net is what is tested, although net/http has taken its place
package http2

import (
	"context"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"golang.org/x/net/http2"
)

// TestBlockedWrite sends a large request to a server that is gone, and then small ones. Without
// WriteByteTimeout, the first keeps the write lock in v0.65.0. Each later one leaves a goroutine behind.
func TestBlockedWrite(t *testing.T) {
	if testing.Short() {
		t.Skip("builds a test binary with the simulated runtime")
	}
	faultline.ContinueSimulated(t)
	const requests = 20
	left := goroutinesLeft(t, requests, 0)
	t.Logf("without WriteByteTimeout, %d requests leave %d goroutines behind", requests, left)
	if left != requests {
		t.Errorf("want %d; the clients may no longer need WriteByteTimeout", requests)
	}
	if left := goroutinesLeft(t, requests, time.Second); left > 0 {
		t.Errorf("with WriteByteTimeout, %d requests leave %d goroutines behind", requests, left)
	}
}

// goroutinesLeft returns how many goroutines the small requests have added, 30 seconds after the last one.
func goroutinesLeft(t *testing.T, requests int, writeByteTimeout time.Duration) (left int) {
	t.Helper()
	counted := false
	out, err := faultline.Once(faultline.Options{Duration: 40 * time.Second}, 1, func(w *faultline.World) {
		w.GoServer("server", func(*faultline.Node) { serve(100) })
		w.GoClient("c1", func(*faultline.Client) {
			c := &client{servers: []string{"server"}}
			c.transport = http2.Transport{AllowHTTP: true, DialTLSContext: c.dial, WriteByteTimeout: writeByteTimeout}
			call := func(size int) error {
				ctx, cancel := context.WithTimeout(context.Background(), 100*time.Millisecond)
				defer cancel()
				_, err := c.Call(ctx, strings.Repeat("x", size))
				return err
			}
			time.Sleep(time.Second) // until the server is up
			if err := call(1); err != nil {
				panic(err)
			}
			time.Sleep(2 * time.Second) // until it is gone
			_ = call(1 << 20)           // fills the send buffer
			before := runtime.NumGoroutine()
			for range requests {
				_ = call(1)
			}
			time.Sleep(30 * time.Second)
			left, counted = runtime.NumGoroutine()-before, true
		})
		w.Script(fault.Fault{Kind: fault.LoseNode, At: 2 * time.Second, Target: fault.Target{Nodes: []string{"server"}}})
	})
	if err != nil {
		t.Fatal(err)
	}
	if out.Failure != nil || !counted {
		t.Fatalf("failure: %v; counted: %t", out.Failure, counted)
	}
	return left
}
