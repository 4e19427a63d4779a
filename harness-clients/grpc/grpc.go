// Package grpc runs the contract of package clients with [google.golang.org/grpc].
package grpc

import (
	"context"
	"fmt"
	"log"
	"net"
	"time"

	"github.com/hmdsefi/faultline/faultline"
	clients "github.com/hmdsefi/faultline/harness-clients"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/keepalive"
	"google.golang.org/protobuf/types/known/wrapperspb"
)

// options are those of servers and clients.
type options struct {
	balancer  string
	wait      bool // for a connection, in a call without one
	addresses int  // of how many servers a client learns at a time
}

// Library returns the gRPC library, with server and client options drawn from the seed.
func Library(w *faultline.World) clients.Library {
	o := options{
		balancer:  []string{"pick_first", "round_robin"}[w.Draw("round robin", 0, 1)],
		wait:      w.Draw("wait for a connection", 0, 1) == 1,
		addresses: w.Draw("addresses", 1, 3),
	}
	text := fmt.Sprintf("grpc with %s of %d addresses at a time", o.balancer, o.addresses)
	if o.wait {
		text += ", waits for a connection"
	}
	return clients.Library{
		Options: text, Unlimited: true, Serve: serve,
		Open: func(servers []string) (clients.Client, error) { return open(servers, o) },
	}
}

// The service, as protoc-gen-go-grpc would declare it:
//
//	service Echo { rpc Say(google.protobuf.StringValue) returns (google.protobuf.StringValue); }
const say = "/Echo/Say"

var service = grpc.ServiceDesc{ServiceName: "Echo", HandlerType: (*any)(nil), Methods: []grpc.MethodDesc{{
	MethodName: "Say", Handler: func(_ any, _ context.Context, decode func(any) error, _ grpc.UnaryServerInterceptor) (any, error) {
		text := &wrapperspb.StringValue{}
		return text, decode(text)
	},
}}}

func serve() {
	l, err := net.Listen("tcp", ":80")
	if err != nil {
		log.Fatal(err)
	}
	s := grpc.NewServer(grpc.KeepaliveEnforcementPolicy(keepalive.EnforcementPolicy{MinTime: time.Second, PermitWithoutStream: true}))
	s.RegisterService(&service, nil)
	log.Fatal(s.Serve(l))
}

type client struct{ *grpc.ClientConn }

func open(servers []string, o options) (clients.Client, error) {
	dial := []grpc.DialOption{
		grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithResolvers(&discovery{servers: servers, atOnce: o.addresses}),
		grpc.WithDefaultServiceConfig(fmt.Sprintf(`{"loadBalancingConfig": [{%q: {}}]}`, o.balancer)),
		grpc.WithDefaultCallOptions(grpc.WaitForReady(o.wait)),
		grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: 10 * time.Second, Timeout: time.Second}), // or a client stays with a server that is gone
	}
	conn, err := grpc.NewClient(scheme+":///service", dial...)
	return client{conn}, err
}

// Call implements [clients.Client].
func (c client) Call(ctx context.Context, text string) (string, error) {
	answer := &wrapperspb.StringValue{}
	err := c.Invoke(ctx, say, wrapperspb.String(text), answer)
	return answer.GetValue(), err
}
