package inventory

import (
	"log"
	"net"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/hmdsefi/faultline/docs/examples/services/inventory/inventorypb"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/scenario"
)

// TestInventory passes. With RACY=1, the loser of a race gets the code Internal, and the test fails.
func TestInventory(t *testing.T) {
	onConflict := codes.Aborted
	if os.Getenv("RACY") != "" {
		onConflict = codes.Internal
	}
	scenario.Run(t, faultline.Options{Seeds: 20}, func(w *faultline.World, s *scenario.Scenario) {
		w.GoServer("inventory", func(*faultline.Node) { serve(&server{onConflict: onConflict}) })
		w.Faults(nil) // The counts are only in memory.

		s.Step("deliver", adjust(3))
		s.Step("sell", adjust(-2))
		s.Read("stock", call(func(c *scenario.Call, client inventorypb.InventoryClient) (any, error) {
			return client.Get(c.Context, &inventorypb.Item{Name: "tea"})
		}))
	})
}

// TestWatch passes. With WAITS=1, a watcher that stops reading blocks all changes, and the test fails.
func TestWatch(t *testing.T) {
	waits := os.Getenv("WAITS") != ""
	scenario.Run(t, faultline.Options{Seeds: 20}, func(w *faultline.World, s *scenario.Scenario) {
		w.GoServer("inventory", func(*faultline.Node) { serve(&server{onConflict: codes.Aborted, waitsForWatchers: waits}) })
		w.Faults(nil)

		s.Stream("watch", watch)
		s.Step("deliver", adjust(3))
	})
}

func watch(c *scenario.Call, emit func(any)) error {
	conn, err := dial()
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close() }()
	stream, err := inventorypb.NewInventoryClient(conn).Watch(c.Context, &inventorypb.Item{Name: "tea"})
	if err != nil {
		return err
	}
	for {
		item, err := stream.Recv()
		if err != nil {
			return err
		}
		emit(item)
	}
}

func adjust(count int64) scenario.Func {
	return call(func(c *scenario.Call, client inventorypb.InventoryClient) (any, error) {
		return client.Adjust(c.Context, &inventorypb.Item{Name: "tea", Count: count})
	})
}

// call gives a step or a read its own connection.
func call(f func(*scenario.Call, inventorypb.InventoryClient) (any, error)) scenario.Func {
	return func(c *scenario.Call) (any, error) {
		conn, err := dial()
		if err != nil {
			return nil, err
		}
		defer func() { _ = conn.Close() }()
		return f(c, inventorypb.NewInventoryClient(conn))
	}
}

func dial() (*grpc.ClientConn, error) {
	return grpc.NewClient("passthrough:///inventory:9000", grpc.WithTransportCredentials(insecure.NewCredentials()))
}

func serve(inventory *server) {
	inventory.watchers = map[chan *inventorypb.Item]bool{}
	listener, err := net.Listen("tcp", ":9000")
	if err != nil {
		log.Fatal(err)
	}
	s := grpc.NewServer()
	inventorypb.RegisterInventoryServer(s, inventory)
	log.Fatal(s.Serve(listener))
}

func TestFindsInternalError(t *testing.T) {
	expectFailure(t, "TestInventory", "RACY=1", "at once; one gets", "code = Internal")
}

func TestFindsStalledWatcher(t *testing.T) {
	expectFailure(t, "TestWatch", "WAITS=1", "watch blocks other clients")
}

// expectFailure runs a test in a process of its own, with the variable that plants a bug.
func expectFailure(t *testing.T, test, variable string, wanted ...string) {
	t.Helper()
	faultline.ContinueSimulated(t)
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(self, "-test.v", "-test.run=^"+test+"$")
	cmd.Env = slices.DeleteFunc(os.Environ(), func(v string) bool { return strings.HasPrefix(v, "FAULTLINE_") })
	cmd.Env = append(cmd.Env, variable, "FAULTLINE_SHRINK=off", "FAULTLINE_ARTIFACTS=off", "FAULTLINE_PARALLEL=1")
	output, err := cmd.CombinedOutput()
	for _, want := range wanted {
		if err == nil || !strings.Contains(string(output), want) {
			t.Fatalf("the search has ended with the error %v, and must fail with %q:\n%s", err, want, output)
		}
	}
}
