package workload_test

import (
	"fmt"
	"io"
	"net/http"
	"sync"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/workload"
)

// request is what a server of these tests gets.
type request struct {
	command
	*state
	host   string
	isLate bool // the first run is over, and this run has gone on for a while
}

// addHandler adds one server in ordinary Go, and no faults. respond returns the status and the body.
func addHandler(w *faultline.World, respond func(r request) (int, string)) {
	w.GoServers(1, func(*faultline.Node) {
		var mu sync.Mutex
		data, started, isFirstRun := newState(), time.Now(), w.Sim().Node("client") != nil
		_ = http.ListenAndServe(":8080", http.HandlerFunc(func(out http.ResponseWriter, r *http.Request) {
			value, _ := io.ReadAll(r.Body)
			c := command{Do: r.URL.Path[1:], Key: r.URL.Query().Get("key"), Old: r.URL.Query().Get("old"), Value: string(value)}
			mu.Lock()
			defer mu.Unlock()
			age := time.Since(started)
			status, body := respond(request{c, &data, r.Host, !isFirstRun && age > time.Second && age < 3*time.Second})
			out.WriteHeader(status)
			_, _ = io.WriteString(out, body)
		}))
	})
	w.Faults(nil)
}

// inJSON is a correct store.
func inJSON(r request) (int, string) {
	result := r.apply(r.command)
	if r.Do == "cas" && result.Number == 0 {
		return http.StatusConflict, "the value is " + r.values[r.Key]
	}
	return http.StatusOK, fmt.Sprintf(`{"value": %q, "count": %d}`, result.Text, result.Number)
}

// lately returns a store that gives another response to one command for a while.
func lately(do string, respond func(r request) (int, string)) func(request) (int, string) {
	return func(r request) (int, string) {
		if r.isLate && r.Do == do {
			return respond(r)
		}
		return inJSON(r)
	}
}

func constant(status int, body string) func(request) (int, string) {
	return func(request) (int, string) { return status, body }
}

func keysAt(h workload.HTTP) workload.Keys {
	return h.Keys("PUT /put?key={key}", "GET /get?key={key}", "", "PUT /cas?key={key}&old={old}")
}

func TestResponses(t *testing.T) {
	if testing.Short() {
		t.Skip("builds a test binary with the simulated runtime")
	}
	faultline.ContinueSimulated(t)
	plain := workload.HTTP{Port: 8080}
	setup := func(respond func(request) (int, string), work workload.Workload) func(*faultline.World) {
		return func(w *faultline.World) {
			addHandler(w, respond)
			workload.Add(w, workload.Options{}, work)
		}
	}
	counter := plain.Counter("POST /increment", "GET /count")
	accepts := func(r request) (int, string) {
		if status, body := inJSON(r); r.Do != "put" {
			return status, body
		}
		return http.StatusAccepted, ""
	}
	needsHost := func(r request) (int, string) {
		if r.host != "store.test" {
			return http.StatusBadRequest, ""
		}
		return inJSON(r)
	}
	for name, c := range map[string]struct {
		respond func(request) (int, string)
		work    workload.Workload
		want    string
	}{
		"another key":       {lately("get", func(r request) (int, string) { r.Key = "k0"; return inJSON(r) }), keysAt(plain), "which nobody wrote"},
		"no place":          {lately("get", constant(http.StatusOK, "<html>")), keysAt(plain), "a success cannot be read"},
		"no count":          {lately("count", constant(http.StatusOK, `{"count": null}`)), counter, "a success cannot be read"},
		"accepted and lost": {lately("put", constant(http.StatusAccepted, "")), keysAt(plain), ""},
		"accepted confirms": {accepts, keysAt(workload.HTTP{Port: 8080, AcceptedConfirms: true}), ""},
		"locked":            {lately("cas", constant(http.StatusLocked, "")), keysAt(plain), ""},
		"try again":         {lately("cas", constant(http.StatusConflict, "try again")), keysAt(plain), ""},
		"wrongly lost":      {lately("cas", constant(http.StatusConflict, "the value is k0-c0-0")), keysAt(plain), "not linearizable"},
		"host":              {needsHost, keysAt(workload.HTTP{Port: 8080, Header: http.Header{"Host": {"store.test"}}}), ""},
	} {
		t.Run(name, func(t *testing.T) { wantVerdict(t, 2, c.want, setup(c.respond, c.work)) })
	}
	t.Run("the first run cannot tell", func(t *testing.T) {
		inHex := func(r request) (int, string) { return http.StatusOK, fmt.Sprintf("%x", r.apply(r.command).Text) }
		twice := func(r request) (int, string) {
			return http.StatusOK, fmt.Sprint(r.apply(r.command).Number, " of ", r.count)
		}
		wantSetupError(t, faultline.Options{}, setup(inHex, keysAt(plain)), "write Keys.Get yourself")
		wantSetupError(t, faultline.Options{}, setup(twice, counter), "write Counter.Get yourself")
		wantSetupError(t, faultline.Options{}, setup(accepts, keysAt(plain)), "HTTP.AcceptedConfirms")
	})
	t.Run("drawn format", func(t *testing.T) {
		inText := func(r request) (int, string) { return http.StatusOK, fmt.Sprint("count=", r.apply(r.command).Number) }
		wantVerdict(t, 4, "", func(w *faultline.World) {
			setup([]func(request) (int, string){inJSON, inText}[w.Draw("format", 0, 1)], counter)(w)
		})
	})
	t.Run("connections", checkConnections)
}

func checkConnections(t *testing.T) {
	setup := func(clientOf func(workload.Call) *http.Client) func(*faultline.World) {
		return func(w *faultline.World) {
			addHandler(w, inJSON)
			counter := workload.HTTP{Port: 8080}.Counter("POST /increment", "GET /count")
			counter.Increment = func(c workload.Call) error {
				resp, err := clientOf(c).Post("http://"+c.Node+":8080/increment", "", nil)
				if err != nil {
					return err
				}
				_, _ = io.Copy(io.Discard, resp.Body)
				return resp.Body.Close()
			}
			workload.Add(w, workload.Options{}, counter)
		}
	}
	var mu sync.Mutex
	opened, calls := map[*faultline.Client]int{}, 0
	wantVerdict(t, 2, "", setup(func(c workload.Call) *http.Client {
		mu.Lock()
		defer mu.Unlock()
		calls++
		client, _ := workload.Connection(c, func() (*http.Client, error) {
			opened[c.Client]++
			return &http.Client{Transport: &http.Transport{}}, nil
		})
		return client
	}))
	for client, times := range opened {
		if times != 1 || calls < 2*len(opened) {
			t.Errorf("%s opens its connection %d times; %d clients make %d calls", client.Node().Name(), times, len(opened), calls)
		}
	}
	shared := &http.Client{Transport: &http.Transport{}}
	wantSetupError(t, faultline.Options{}, setup(func(workload.Call) *http.Client { return shared }),
		"of an earlier run at responses_linux_test.go:", "workload.Connection")
}
