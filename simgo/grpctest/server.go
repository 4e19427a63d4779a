package grpctest

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"google.golang.org/grpc"
)

// counters keeps its values in a file with a line for each addition.
type counters struct {
	mu      sync.Mutex
	file    *os.File
	values  map[string]int64
	changed chan struct{} // closed at the next addition
}

// serve runs a server until it fails.
func serve() {
	c, err := open("/data")
	if err != nil {
		log.Fatal(err)
	}
	l, err := net.Listen("tcp", ":50051")
	if err != nil {
		log.Fatal(err)
	}
	s := grpc.NewServer()
	s.RegisterService(&countersService, c)
	log.Fatal(s.Serve(l))
}

// open reads the counters and writes them to a new file. What it has read may not be on disk,
// and a sync of the old file need not change that: after a failed one the system takes its
// pages for written.
func open(dir string) (*counters, error) {
	c := &counters{values: map[string]int64{}, changed: make(chan struct{})}
	name := filepath.Join(dir, "counters")
	old, err := os.ReadFile(name)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return nil, err
	}
	old = old[:bytes.LastIndexByte(old, '\n')+1] // the last line may not have been written to its end
	for line := range strings.Lines(string(old)) {
		c.values[strings.TrimSuffix(line, "\n")]++
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return nil, err
	}
	if c.file, err = os.Create(name + ".new"); err != nil {
		return nil, err
	}
	if _, err := c.file.Write(old); err != nil {
		return nil, err
	}
	if err := c.file.Sync(); err != nil {
		return nil, err
	}
	if err := os.Rename(c.file.Name(), name); err != nil {
		return nil, err
	}
	d, err := os.Open(dir)
	if err != nil {
		return nil, err
	}
	return c, errors.Join(d.Sync(), d.Close())
}

func (c *counters) add(_ context.Context, name string) (int64, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.record(name)
	c.values[name]++
	close(c.changed)
	c.changed = make(chan struct{})
	return c.values[name], nil
}

// record makes an addition durable. Without that the server cannot go on.
func (c *counters) record(name string) {
	if _, err := fmt.Fprintln(c.file, name); err != nil {
		log.Fatal(err)
	}
	if err := c.file.Sync(); err != nil {
		log.Fatal(err)
	}
}

func (c *counters) watch(ctx context.Context, name string, send func(int64) error) error {
	for last := int64(0); ; {
		c.mu.Lock()
		value, changed := c.values[name], c.changed
		c.mu.Unlock()
		if value != last {
			if err := send(value); err != nil {
				return err
			}
			last = value
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}
