package grpctest

import (
	"context"

	"google.golang.org/grpc"
	"google.golang.org/protobuf/types/known/wrapperspb"
)

// The service, as protoc-gen-go-grpc would declare it:
//
//	service Counters {
//	  rpc Add(google.protobuf.StringValue) returns (google.protobuf.Int64Value);
//	  rpc Watch(google.protobuf.StringValue) returns (stream google.protobuf.Int64Value);
//	}
const (
	addMethod   = "/Counters/Add"
	watchMethod = "/Counters/Watch"
)

// countersServer adds one to a counter, and tells its value whenever it changes.
type countersServer interface {
	add(ctx context.Context, name string) (int64, error)
	watch(ctx context.Context, name string, send func(int64) error) error
}

var watchStream = grpc.StreamDesc{StreamName: "Watch", Handler: handleWatch, ServerStreams: true}

var countersService = grpc.ServiceDesc{
	ServiceName: "Counters",
	HandlerType: (*countersServer)(nil),
	Methods:     []grpc.MethodDesc{{MethodName: "Add", Handler: handleAdd}},
	Streams:     []grpc.StreamDesc{watchStream},
}

func handleAdd(server any, ctx context.Context, decode func(any) error, _ grpc.UnaryServerInterceptor) (any, error) {
	var name wrapperspb.StringValue
	if err := decode(&name); err != nil {
		return nil, err
	}
	value, err := server.(countersServer).add(ctx, name.GetValue())
	return wrapperspb.Int64(value), err
}

func handleWatch(server any, stream grpc.ServerStream) error {
	var name wrapperspb.StringValue
	if err := stream.RecvMsg(&name); err != nil {
		return err
	}
	return server.(countersServer).watch(stream.Context(), name.GetValue(), func(value int64) error {
		return stream.SendMsg(wrapperspb.Int64(value))
	})
}

// countersClient calls the service.
type countersClient struct{ grpc.ClientConnInterface }

func (c countersClient) add(ctx context.Context, name string) (int64, error) {
	var value wrapperspb.Int64Value
	err := c.Invoke(ctx, addMethod, wrapperspb.String(name), &value)
	return value.GetValue(), err
}

// watch calls f with each value until the stream ends.
func (c countersClient) watch(ctx context.Context, name string, f func(int64)) error {
	stream, err := c.NewStream(ctx, &watchStream, watchMethod)
	if err != nil {
		return err
	}
	if err := stream.SendMsg(wrapperspb.String(name)); err != nil {
		return err
	}
	if err := stream.CloseSend(); err != nil {
		return err
	}
	for {
		var value wrapperspb.Int64Value
		if err := stream.RecvMsg(&value); err != nil {
			return err
		}
		f(value.GetValue())
	}
}
