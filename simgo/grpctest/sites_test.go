package grpctest

import (
	"context"
	"slices"
	"testing"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
)

// addTwice makes the same call from two lines, which only their sites tell apart.
func addTwice(server countersClient) []codes.Code {
	_, first := server.add(context.Background(), "a")
	time.Sleep(100 * time.Millisecond)
	_, second := server.add(context.Background(), "a")
	return []codes.Code{status.Code(first), status.Code(second)}
}

func TestCallsBelongToTheirCallers(t *testing.T) {
	if testing.Short() {
		t.Skip("builds a test binary with the simulated runtime")
	}
	faultline.ContinueSimulated(t)
	for seed := range uint64(10) {
		var got []codes.Code
		_, err := faultline.Once(faultline.Options{}, seed, func(w *faultline.World) {
			w.GoServers(1, func(*faultline.Node) { serve() })
			w.GoClient("caller", func(c *faultline.Client) {
				c.Sleep(time.Second)
				got = addTwice(connect()[0])
			})
			w.Script(fault.Fault{Kind: fault.TryLater, When: fault.Trigger{Site: "addTwice+3"}})
		})
		if want := []codes.Code{codes.OK, codes.Unavailable}; err != nil || !slices.Equal(got, want) {
			t.Errorf("seed %d: got %v, %v; want %v", seed, got, err, want)
		}
	}
}
