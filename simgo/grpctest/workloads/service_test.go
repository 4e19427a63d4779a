package workloads

import (
	"context"
	"encoding/json"
	"net"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/status"

	"github.com/hmdsefi/faultline/check/isolation"
	"github.com/hmdsefi/faultline/workload"
)

// jsonCodec saves the test a generator of messages.
type jsonCodec struct{}

func (jsonCodec) Name() string                       { return "json" }
func (jsonCodec) Marshal(v any) ([]byte, error)      { return json.Marshal(v) }
func (jsonCodec) Unmarshal(data []byte, v any) error { return json.Unmarshal(data, v) }

// largestMessage is the limit of the servers, which the first run must find.
const largestMessage = 20_000

var watchStream = grpc.StreamDesc{StreamName: "Watch", ServerStreams: true, Handler: func(s any, stream grpc.ServerStream) error {
	var r request
	if err := stream.RecvMsg(&r); err != nil {
		return err
	}
	return s.(*server).watch(stream.Context(), r.From, func(change workload.Change) error { return stream.SendMsg(change) })
}}

func handleCall(s any, _ context.Context, decode func(any) error, _ grpc.UnaryServerInterceptor) (any, error) {
	var r request
	if err := decode(&r); err != nil {
		return nil, err
	}
	return s.(*server).handle(r)
}

// listenAndServe serves the unary method Store.Call, and the stream Store.Watch.
func listenAndServe(s *server) error {
	listener, err := net.Listen("tcp", ":9000")
	if err != nil {
		return err
	}
	rpc := grpc.NewServer(grpc.ForceServerCodec(jsonCodec{}), grpc.MaxRecvMsgSize(largestMessage))
	rpc.RegisterService(&grpc.ServiceDesc{
		ServiceName: "Store",
		HandlerType: (*any)(nil),
		Methods:     []grpc.MethodDesc{{MethodName: "Call", Handler: handleCall}},
		Streams:     []grpc.StreamDesc{watchStream},
	}, s)
	return rpc.Serve(listener)
}

// connect is the client of docs/workloads.md.
func connect(c workload.Call) (*grpc.ClientConn, error) {
	return workload.Connection(c, func() (*grpc.ClientConn, error) {
		return grpc.NewClient(c.Node+":9000", grpc.WithTransportCredentials(insecure.NewCredentials()))
	})
}

func call(c workload.Call, r request) (out response, err error) {
	if isCallback(c) {
		return send(c, r)
	}
	conn, err := connect(c)
	if err != nil {
		return out, err
	}
	if err = conn.Invoke(c, "/Store/Call", r, &out, grpc.ForceCodec(jsonCodec{})); status.Code(err) == codes.FailedPrecondition {
		err = workload.Refused(err)
	}
	return out, err
}

func subscribe(c workload.Call, from int64, deliver func(workload.Change)) error {
	if isCallback(c) {
		return poll(c, from, deliver)
	}
	conn, err := connect(c)
	if err != nil {
		return err
	}
	stream, err := conn.NewStream(c, &watchStream, "/Store/Watch", grpc.ForceCodec(jsonCodec{}))
	if err == nil {
		err = stream.SendMsg(request{From: from})
	}
	for err == nil {
		var change workload.Change
		if err = stream.RecvMsg(&change); err == nil {
			deliver(change)
		}
	}
	return err
}

// writer returns a function that sends a value.
func writer(do string) func(workload.Call, string) error {
	return func(c workload.Call, value string) error {
		_, err := call(c, request{Do: do, Value: value})
		return err
	}
}

var keys = workload.Keys{
	Put: func(c workload.Call, key, value string) error {
		_, err := call(c, request{Do: "put", Key: key, Value: value})
		return err
	},
	Get: func(c workload.Call, key string) (string, error) {
		out, err := call(c, request{Do: "get", Key: key})
		return out.Text, err
	},
	Delete: func(c workload.Call, key string) error {
		_, err := call(c, request{Do: "delete", Key: key})
		return err
	},
	CompareAndSwap: func(c workload.Call, key, old, value string) (bool, error) {
		out, err := call(c, request{Do: "swap", Key: key, Old: old, Value: value})
		return out.Number == 1, err
	},
}

var counter = workload.Counter{
	Increment: func(c workload.Call) error { return writer("increment")(c, "") },
	Get: func(c workload.Call) (int64, error) {
		out, err := call(c, request{Do: "count"})
		return out.Number, err
	},
}

var log = workload.Log{
	Append: func(c workload.Call, entry string) error {
		_, err := call(c, request{Do: "append", Value: entry, ID: c.RequestID})
		return err
	},
	Read: func(c workload.Call) ([]string, error) {
		out, err := call(c, request{Do: "read"})
		return out.List, err
	},
}

var queue = workload.Queue{
	Put: writer("enqueue"),
	Take: func(c workload.Call) (string, error) {
		out, err := call(c, request{Do: "dequeue"})
		return out.Text, err
	},
}

var lock = workload.Lock{
	Acquire: func(c workload.Call, owner string) (int64, error) {
		out, err := call(c, request{Do: "acquire", Value: owner})
		return out.Number, err
	},
	Release: writer("release"),
}

var set = workload.Set{
	Add:    writer("insert"),
	Remove: writer("discard"),
	List: func(c workload.Call, cursor string) ([]string, string, error) {
		out, err := call(c, request{Do: "list", Value: cursor})
		return out.List, out.Text, err
	},
}

var stream = workload.Stream{
	Write: func(c workload.Call, key, value string) (int64, error) {
		out, err := call(c, request{Do: "publish", Key: key, Value: value})
		return out.Number, err
	},
	Subscribe: subscribe,
}

var transactions = workload.Transactions{
	Isolation: isolation.StrictSerializable,
	Run: func(c workload.Call, steps []workload.Step) error {
		out, err := call(c, request{Do: "transact", Steps: steps})
		copy(steps, out.Steps)
		return err
	},
}

var members = workload.Members{Add: writer("add-member"), Remove: writer("remove-member")}
