// Package inventory is a gRPC service. Its test shows a scenario with a generated client.
package inventory

//go:generate protoc --go_out=paths=source_relative:. --go-grpc_out=paths=source_relative:. inventorypb/inventory.proto

import (
	"context"
	"sync"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/hmdsefi/faultline/docs/examples/services/inventory/inventorypb"
)

// server updates its counts optimistically.
type server struct {
	inventorypb.UnimplementedInventoryServer

	counts sync.Map
	// onConflict is the code for the loser of a race. Only Aborted tells a client to try again.
	onConflict codes.Code

	mu       sync.Mutex // keeps the events in the order of the changes
	watchers map[chan *inventorypb.Item]bool
	// waitsForWatchers is a bug: a client that stops reading blocks all changes.
	waitsForWatchers bool
}

func (s *server) Adjust(_ context.Context, change *inventorypb.Item) (*inventorypb.Item, error) {
	name := change.GetName()
	old, _ := s.counts.LoadOrStore(name, int64(0))
	count := old.(int64) + change.GetCount()
	if count < 0 {
		return nil, status.Errorf(codes.FailedPrecondition, "%s is out of stock", name)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.counts.CompareAndSwap(name, old, count) {
		return nil, status.Errorf(s.onConflict, "the count of %s has changed meanwhile", name)
	}
	item := &inventorypb.Item{Name: name, Count: count}
	for queue := range s.watchers {
		if len(queue) < cap(queue) || s.waitsForWatchers {
			queue <- item
		} else {
			close(queue)
			delete(s.watchers, queue)
		}
	}
	return item, nil
}

func (s *server) Get(_ context.Context, item *inventorypb.Item) (*inventorypb.Item, error) {
	count, _ := s.counts.LoadOrStore(item.GetName(), int64(0))
	return &inventorypb.Item{Name: item.GetName(), Count: count.(int64)}, nil
}

func (s *server) Watch(wanted *inventorypb.Item, stream inventorypb.Inventory_WatchServer) error {
	queue := make(chan *inventorypb.Item, 64)
	s.mu.Lock()
	s.watchers[queue] = true
	s.mu.Unlock()
	defer func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		delete(s.watchers, queue)
	}()
	for {
		select {
		case <-stream.Context().Done():
			return nil
		case item, ok := <-queue:
			if !ok {
				return status.Error(codes.ResourceExhausted, "the client has fallen behind")
			}
			if item.GetName() != wanted.GetName() {
				continue
			}
			if err := stream.Send(item); err != nil {
				return err
			}
		}
	}
}
