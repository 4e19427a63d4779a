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
}

func (s *server) Adjust(_ context.Context, change *inventorypb.Item) (*inventorypb.Item, error) {
	name := change.GetName()
	old, _ := s.counts.LoadOrStore(name, int64(0))
	count := old.(int64) + change.GetCount()
	if count < 0 {
		return nil, status.Errorf(codes.FailedPrecondition, "%s is out of stock", name)
	}
	if !s.counts.CompareAndSwap(name, old, count) {
		return nil, status.Errorf(s.onConflict, "the count of %s has changed meanwhile", name)
	}
	return &inventorypb.Item{Name: name, Count: count}, nil
}

func (s *server) Get(_ context.Context, item *inventorypb.Item) (*inventorypb.Item, error) {
	count, _ := s.counts.LoadOrStore(item.GetName(), int64(0))
	return &inventorypb.Item{Name: item.GetName(), Count: count.(int64)}, nil
}
