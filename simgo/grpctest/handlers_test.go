package grpctest

import (
	"context"
	"fmt"
	"log"
	"net"
	"os"
	"os/exec"
	"strings"
	"sync"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/workload"
)

// memory is a service with unary methods that forgets its keys in a restart. Its handlers never call the system.
type memory struct {
	mu     sync.Mutex
	values map[string]string
}

func (m *memory) put(_ context.Context, pair *wrapperspb.StringValue) (any, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	key, value, _ := strings.Cut(pair.GetValue(), "=")
	m.values[key] = value
	return wrapperspb.String(""), nil // confirms
}

func (m *memory) get(_ context.Context, key *wrapperspb.StringValue) (any, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	return wrapperspb.String(m.values[key.GetValue()]), nil // responds
}

type unaryMethod func(context.Context, *wrapperspb.StringValue) (any, error)

// _Memory_Handler has the form and the kind of name that protoc gives to a stub.
func _Memory_Handler(method unaryMethod) grpc.MethodHandler { //nolint:revive // see above
	return func(_ any, ctx context.Context, decode func(any) error, intercept grpc.UnaryServerInterceptor) (any, error) {
		in := new(wrapperspb.StringValue)
		if err := decode(in); err != nil {
			return nil, err
		}
		if intercept == nil {
			return method(ctx, in)
		}
		return intercept(ctx, in, new(grpc.UnaryServerInfo), func(ctx context.Context, _ any) (any, error) { return method(ctx, in) })
	}
}

// logCalls is an interceptor that works after the handler.
func logCalls(ctx context.Context, in any, _ *grpc.UnaryServerInfo, handler grpc.UnaryHandler) (any, error) {
	out, err := handler(ctx, in)
	log.Print(in, out)
	return out, err
}

// serveMemory serves the keys. With a leader, it only forwards the calls to that server.
func serveMemory(leader string, options ...grpc.ServerOption) {
	l, err := net.Listen("tcp", ":50051")
	if err != nil {
		log.Fatal(err)
	}
	m, s := &memory{values: map[string]string{}}, grpc.NewServer(options...)
	methods := []grpc.MethodDesc{{MethodName: "Put", Handler: _Memory_Handler(m.put)}, {MethodName: "Get", Handler: _Memory_Handler(m.get)}}
	if leader != "" {
		conn, err := dialMemory(leader)
		if err != nil {
			log.Fatal(err)
		}
		methods[0].Handler, methods[1].Handler = _Memory_Handler(follower{conn}.put), _Memory_Handler(follower{conn}.get)
	}
	s.RegisterService(&grpc.ServiceDesc{ServiceName: "Memory", Methods: methods}, nil)
	log.Fatal(s.Serve(l))
}

func dialMemory(server string) (*grpc.ClientConn, error) {
	return grpc.NewClient("passthrough:///"+server+":50051", grpc.WithTransportCredentials(insecure.NewCredentials()))
}

// follower passes each call on to the leader.
type follower struct{ leader *grpc.ClientConn }

func (f follower) put(ctx context.Context, pair *wrapperspb.StringValue) (any, error) {
	out := new(wrapperspb.StringValue)
	return out, f.leader.Invoke(ctx, "/Memory/Put", pair, out)
}

func (f follower) get(ctx context.Context, key *wrapperspb.StringValue) (any, error) {
	out := new(wrapperspb.StringValue)
	return out, f.leader.Invoke(ctx, "/Memory/Get", key, out)
}

func callMemory(c workload.Call, method, in string) (string, error) {
	conn, err := workload.Connection(c, func() (*grpc.ClientConn, error) { return dialMemory(c.Node) })
	if err != nil {
		return "", err
	}
	var out wrapperspb.StringValue
	err = conn.Invoke(c, "/Memory/"+method, wrapperspb.String(in), &out)
	return out.GetValue(), err
}

// memoryWorld has two servers. Clients call only one of them.
func memoryWorld(called string, options ...grpc.ServerOption) func(*faultline.World) {
	return func(w *faultline.World) {
		servers := map[string]*faultline.Node{
			"leader":   w.GoServer("leader", func(*faultline.Node) { serveMemory("", options...) }),
			"follower": w.GoServer("follower", func(*faultline.Node) { serveMemory("leader") }),
		}
		workload.Add(w, workload.Options{Without: workload.Progress, LargestValue: 256, Servers: []*faultline.Node{servers[called]}}, workload.Keys{
			Put: func(c workload.Call, key, value string) error {
				_, err := callMemory(c, "Put", key+"="+value)
				return err
			},
			Get: func(c workload.Call, key string) (string, error) { return callMemory(c, "Get", key) },
		})
		w.Faults(nil)
		w.Script(fault.Fault{Kind: fault.Kill, Target: fault.Target{Group: "servers", Pick: fault.All}, At: time.Second, For: time.Millisecond})
	}
}

// TestUnaryResponseHasItsLine runs its failing test in processes of its own.
func TestUnaryResponseHasItsLine(t *testing.T) {
	if testing.Short() {
		t.Skip("builds a test binary with the simulated runtime")
	}
	faultline.ContinueSimulated(t)
	forms := map[string]func(*faultline.World){
		"plain":       memoryWorld("leader"),
		"intercepted": memoryWorld("leader", grpc.UnaryInterceptor(logCalls)),
		"forwarded":   memoryWorld("follower"),
	}
	if world, isChild := forms[os.Getenv("SERVER_FORM")]; isChild {
		faultline.Run(t, faultline.Options{Seeds: 1}, world)
		return
	}
	text, err := os.ReadFile("handlers_test.go")
	if err != nil {
		t.Fatal(err)
	}
	for form := range forms {
		child := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
		child.Env = append(child.Environ(), "SERVER_FORM="+form, "FAULTLINE_ARTIFACTS=off", "FAULTLINE_SHRINK=off", "FAULTLINE_KEEP_GOING=0")
		output, _ := child.CombinedOutput() // it fails
		if isForwarded := strings.Contains(string(output), "by way of follower"); isForwarded != (form == "forwarded") {
			t.Errorf("%s: the output names the wrong server:\n%s", form, output)
		}
		for _, comment := range []string{"confirms", "responds"} {
			before, _, _ := strings.Cut(string(text), " // "+comment+"\n")
			if place := fmt.Sprintf("(handlers_test.go:%d)", strings.Count(before, "\n")+1); !strings.Contains(string(output), place) {
				t.Errorf("%s: the output lacks the line that %s, %s:\n%s", form, comment, place, output)
			}
		}
	}
}
