package etcd

import (
	"context"
	"time"

	"github.com/hmdsefi/faultline/faultline"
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

// client is a program that uses one member.
type client struct {
	*faultline.Client
	member   string
	settings settings
	dial     dialer
	audit    *audit
	etcd     *clientv3.Client // nil before the first request, and after an error
}

// request calls etcd with a limit of time. It connects anew after an error, since connections
// can be dead for long before anybody notices.
func (c *client) request(limit time.Duration, f func(ctx context.Context, etcd *clientv3.Client) error) error {
	if c.etcd == nil {
		var err error
		c.etcd, err = c.dial(clientv3.Config{Endpoints: []string{endpoint(c.member)}, Logger: zap.NewNop()})
		if err != nil {
			panic(err)
		}
	}
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()
	err := f(ctx, c.etcd)
	if err != nil {
		_ = c.etcd.Close()
		c.etcd = nil
	}
	return err
}

// resting returns how long clients will change nothing; 0 means that they work.
func (c *client) resting() time.Duration {
	const cycle = 6 * time.Second
	left := cycle - time.Duration(c.Sim().Now())%cycle
	if left < time.Duration(c.settings.Rest)*time.Millisecond {
		return left
	}
	return 0
}

// rest sleeps until clients work again.
func (c *client) rest() {
	if left := c.resting(); left > 0 {
		c.Sleep(left)
	}
}

// pause sleeps for a random time.
func (c *client) pause(most time.Duration) { c.Sleep(time.Duration(c.Rand().Int64N(int64(most)))) }
