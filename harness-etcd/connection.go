package etcd

import (
	"context"
	"sync"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// dialer connects to a member.
type dialer func(clientv3.Config) (*clientv3.Client, error)

// dial connects with a client that does not repeat a request which the member has given up, see
// TestRepeatedWrite. It replaces the two status codes after which clientv3 would do so.
func dial(config clientv3.Config) (*clientv3.Client, error) {
	config.DialOptions = append(config.DialOptions, grpc.WithChainUnaryInterceptor(
		func(ctx context.Context, method string, req, reply any, cc *grpc.ClientConn, invoke grpc.UnaryInvoker, opts ...grpc.CallOption) error {
			err := invoke(ctx, method, req, reply, cc, opts...)
			if code := status.Code(err); ctx.Err() == nil && (code == codes.DeadlineExceeded || code == codes.Canceled) {
				return status.Error(codes.Unknown, err.Error())
			}
			return err
		}))
	return clientv3.New(config)
}

// connection leads from one process to one member. Several goroutines can use it at once.
type connection struct {
	member string
	dial   dialer

	mu      sync.Mutex
	current *session // nil before the first request, and after an error
}

// session is a client of etcd with the requests that use it.
type session struct {
	etcd     *clientv3.Client
	requests sync.WaitGroup
}

// request is a call of etcd.
type request func(ctx context.Context, etcd *clientv3.Client) error

// send makes a request. It reconnects after an error, since connections can be dead for long before anybody notices.
func (c *connection) send(ctx context.Context, do request) error {
	s := c.join()
	defer s.requests.Done()
	err := do(ctx, s.etcd)
	if err != nil {
		c.retire(s)
	}
	return err
}

// join counts a request in the current session, and returns that session.
func (c *connection) join() *session {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.current == nil {
		etcd, err := c.dial(clientv3.Config{Endpoints: []string{endpoint(c.member)}, Logger: zap.NewNop()})
		if err != nil {
			panic(err)
		}
		c.current = &session{etcd: etcd}
	}
	c.current.requests.Add(1)
	return c.current
}

// retire gives a session no more requests, and closes it after its last request.
func (c *connection) retire(s *session) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.current != s {
		return
	}
	c.current = nil
	go func() {
		s.requests.Wait()
		_ = s.etcd.Close()
	}()
}
