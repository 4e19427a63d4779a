package workloads

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strconv"

	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/workload"
)

// The same store also serves HTTP and callback nodes, so that a benchmark can compare the three ways to call it.

var api = workload.HTTP{Refusals: []int{http.StatusConflict}}

// overHTTP has the workloads for which [workload.HTTP] has a method.
var overHTTP = map[string]workload.Workload{
	"Keys":    api.Keys("POST /put?key={key}", "GET /get?key={key}", "DELETE /delete?key={key}"),
	"Counter": api.Counter("POST /increment", "GET /count"),
	"Log":     api.Log("POST /append", "GET /read"),
	"Queue":   api.Queue("POST /enqueue", "POST /dequeue"),
	"Lock":    api.Lock("POST /acquire", "POST /release", ""),
	"Set":     api.Set("POST /insert", "GET /list?after={after}", "POST /discard"),
	"Stream":  api.Stream("POST /publish?key={key}", "GET /watch?from={from}", "Position"),
}

// ServeHTTP takes the name of an operation from the path, and its value from the body.
func (s *server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, largestMessage))
	if err != nil {
		http.Error(w, err.Error(), http.StatusRequestEntityTooLarge)
		return
	}
	query, encoder := r.URL.Query(), json.NewEncoder(w)
	in := request{Do: r.URL.Path[1:], Key: query.Get("key"), Value: string(body)}
	switch in.Do {
	case "watch":
		from, _ := strconv.ParseInt(query.Get("from"), 10, 64)
		_ = s.watch(r.Context(), from, func(change workload.Change) error {
			return errors.Join(encoder.Encode(change), http.NewResponseController(w).Flush())
		})
		return
	case "list":
		in.Value = query.Get("after") + "\x00"
	}
	switch out, err := s.handle(in); {
	case err != nil:
		http.Error(w, err.Error(), http.StatusConflict)
	case in.Do == "publish":
		_ = encoder.Encode(map[string]int64{"Position": out.Number})
	case in.Do == "count":
		_ = encoder.Encode(out.Number)
	case in.Do == "read" || in.Do == "list":
		_ = encoder.Encode(append([]string{}, out.List...))
	default:
		_, _ = io.WriteString(w, out.Text)
	}
}

// envelope is a message to or from a callback node.
type envelope struct {
	ID      string
	In      request
	Out     response
	Refusal string
}

// callbackServer is a server as a callback node.
type callbackServer struct {
	kernel.Idle
	*server
	node *faultline.Node
}

// Start implements [kernel.Handler]. The first run demands that a store writes to its disk.
func (s *callbackServer) Start() {
	s.node.Go("save", func(*kernel.Proc) { _ = s.node.Disk().WriteFile("data", []byte(fileOf("v1")), 0o600) })
}

// Receive implements [kernel.Handler].
func (s *callbackServer) Receive(from string, msg any) {
	got, _ := msg.(envelope)
	if s.applied[got.ID] { // the network has duplicated it
		return
	}
	s.applied[got.ID], got.In.ID, got.In.Steps = true, "", slices.Clone(got.In.Steps)
	out, err := s.handle(got.In)
	reply := envelope{ID: got.ID, Out: out}
	if err != nil {
		reply.Refusal = err.Error()
	}
	s.node.Send(from, reply)
}

func isCallback(c workload.Call) bool { return c.Client.Proc != nil }

func send(c workload.Call, r request) (response, error) {
	id := fmt.Sprint(c.Client.Node().Name(), c.Client.Node().Sim().Event())
	r.Steps = slices.Clone(r.Steps)
	c.Client.Send(c.Node, envelope{ID: id, In: r})
	var reply envelope
	isReply := func(_ string, msg any) bool {
		reply, _ = msg.(envelope)
		return reply.ID == id
	}
	switch {
	case !c.Client.Await(c.Timeout, isReply):
		return response{}, errors.New("no response")
	case reply.Refusal != "":
		return response{}, workload.Refused(errors.New(reply.Refusal))
	}
	return reply.Out, nil
}

func poll(c workload.Call, from int64, deliver func(workload.Change)) error {
	out, err := send(c, request{Do: "poll", From: from})
	for _, change := range out.Changes {
		deliver(change)
	}
	return err
}
