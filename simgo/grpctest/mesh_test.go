package grpctest

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"regexp"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
)

const (
	meshSize = 5
	// With three connections from each peer, a server has more than eight. gRPC keeps them in a map with pointer
	// keys, and such a map orders its keys by their hashes.
	connectionsPerPeer = 3
)

// TestMesh runs each seed twice on five servers that all call each other. The two traces must be equal.
func TestMesh(t *testing.T) {
	if testing.Short() {
		t.Skip("builds a test binary with the simulated runtime")
	}
	t.Setenv("FAULTLINE_CHECK_DETERMINISM", "1")
	t.Setenv("FAULTLINE_SITES", "off")
	faultline.Run(t, faultline.Options{Seeds: 6, Duration: 6 * time.Second}, func(w *faultline.World) {
		responses := 0
		w.Final("peers respond", func() error {
			if responses == 0 {
				return errors.New("no call has succeeded")
			}
			return nil
		})
		w.GoServers(meshSize, func(n *faultline.Node) {
			log.SetOutput(io.Discard)
			for i := range meshSize * connectionsPerPeer {
				if peer := fmt.Sprint("n", i%meshSize+1); peer != n.Name() {
					go callForever(peer, func() { responses++ })
				}
			}
			serveAndDrain()
		})
		w.Faults(fault.Default())
	})
}

// serveAndDrain replaces its gRPC server every second, as for a new certificate. A server drains its connections in
// the order of their map.
func serveAndDrain() {
	c, err := open("/data")
	if err != nil {
		log.Fatal(err)
	}
	for {
		l, err := net.Listen("tcp", ":50051")
		if err != nil {
			log.Fatal(err)
		}
		s := grpc.NewServer()
		s.RegisterService(&countersService, c)
		time.AfterFunc(time.Second, s.GracefulStop)
		if err := s.Serve(l); err != nil {
			log.Fatal(err)
		}
	}
}

// callForever calls a peer on a connection of its own.
func callForever(peer string, responded func()) {
	conn, err := grpc.NewClient(peer+":50051", grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		log.Fatal(err)
	}
	for range time.Tick(400 * time.Millisecond) {
		ctx, cancel := context.WithTimeout(context.Background(), 300*time.Millisecond)
		if _, err := (countersClient{conn}).add(ctx, "a"); err == nil {
			responded()
		}
		cancel()
	}
}

// TestCheckCallsServer: gRPC dials on goroutines of its own, which stay. The error must still name the line of the check.
func TestCheckCallsServer(t *testing.T) {
	if testing.Short() {
		t.Skip("builds a test binary with the simulated runtime")
	}
	faultline.ContinueSimulated(t)
	outside, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = outside.Close() }()
	_, err = faultline.Once(faultline.Options{Duration: time.Second}, 1, func(w *faultline.World) {
		w.GoServer("n1", func(*faultline.Node) { serve() })
		w.Final("the server responds", func() error {
			conn, err := grpc.NewClient(outside.Addr().String(), grpc.WithTransportCredentials(insecure.NewCredentials()))
			if err == nil {
				_, err = countersClient{conn}.add(context.Background(), "a")
			}
			return err
		})
	})
	if err == nil || !regexp.MustCompile(`\w+\.go:\d+ opens a socket in a callback`).MatchString(err.Error()) {
		t.Errorf("the error is %v; want the line that opens a socket in a callback", err)
	}
}
