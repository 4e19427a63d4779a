package workload_test

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/workload"
)

// mirror is a server with a stream. n1 confirms each write at once, and the others fetch its changes.
type mirror struct {
	mu        sync.Mutex
	file      *os.File
	changes   []workload.Change
	announced []workload.Change // subscribers get only these
}

func serveMirror(n *faultline.Node) {
	m := &mirror{}
	m.file, _ = os.Create("/changes")
	mux := http.NewServeMux()
	mux.HandleFunc("GET /watch", m.watch)
	if n.Name() == "n1" {
		mux.HandleFunc("PUT /stream/{key}", m.publish)
		mux.HandleFunc("GET /changes", m.list)
	} else {
		go m.follow()
	}
	_ = http.ListenAndServe(":80", mux)
}

func (m *mirror) store(changes ...workload.Change) {
	m.changes = append(m.changes, changes...)
	_ = json.NewEncoder(m.file).Encode(changes) // stores
	_ = m.file.Sync()
}

func (m *mirror) publish(w http.ResponseWriter, r *http.Request) {
	value, err := io.ReadAll(r.Body)
	if err != nil {
		panic(http.ErrAbortHandler)
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	change := workload.Change{Position: int64(len(m.changes) + 1), Key: r.PathValue("key"), Value: string(value)}
	m.store(change)
	m.announced = append(m.announced, change)
	_, _ = fmt.Fprintf(w, `{"rev": %d}`, change.Position)
}

func (m *mirror) list(w http.ResponseWriter, r *http.Request) {
	after, _ := strconv.Atoi(r.FormValue("after"))
	m.mu.Lock()
	missed := m.changes[after:]
	m.mu.Unlock()
	_ = json.NewEncoder(w).Encode(missed)
}

// follow has the bug: it announces nothing that it fetches after an error.
func (m *mirror) follow() {
	client, hasFailed := http.Client{Timeout: time.Second / 2}, false
	for ; ; time.Sleep(time.Second / 4) {
		var changes []workload.Change
		response, err := client.Get(fmt.Sprint("http://n1/changes?after=", len(m.changes)))
		if err == nil {
			err = json.NewDecoder(response.Body).Decode(&changes)
			_ = response.Body.Close()
		}
		m.mu.Lock()
		if hasFailed {
			m.store(changes...) // catches up
		} else {
			m.store(changes...)
			m.announced = append(m.announced, changes...)
		}
		m.mu.Unlock()
		hasFailed = err != nil && len(m.changes) > 0
	}
}

func (m *mirror) watch(w http.ResponseWriter, r *http.Request) {
	from, _ := strconv.ParseInt(r.FormValue("from"), 10, 64)
	for ; r.Context().Err() == nil; time.Sleep(time.Second / 4) {
		m.mu.Lock()
		announced := m.announced
		m.mu.Unlock()
		for _, change := range announced {
			if change.Position >= from {
				_, _ = io.WriteString(w, jsonLine(change))
				from = change.Position + 1
			}
		}
		_ = http.NewResponseController(w).Flush()
	}
}

// TestMirror is the test that [TestUndeliveredChangeNamesItsWrite] runs in a process of its own.
func TestMirror(t *testing.T) {
	if os.Getenv("MIRROR") == "" {
		t.Skip("it fails on purpose")
	}
	faultline.Run(t, faultline.Options{ColdStarts: -1}, func(w *faultline.World) {
		w.GoServers(3, serveMirror)
		opt := workload.Options{Without: workload.Progress, Takeover: time.Second / 2, Within: 5 * time.Second, LargestValue: 256}
		workload.Add(w, opt, workload.HTTP{Refusals: []int{404}}.Stream("PUT /stream/{key}", "GET /watch?from={from}", "rev"))
		w.Faults(nil)
		w.Script(fault.Fault{Kind: fault.Isolate, Target: fault.Target{Nodes: []string{"n2"}}, Peers: []string{"@servers"}, At: time.Second, For: 2 * time.Second})
	})
}

// n1 confirms each write before a majority has it. That is no cause of the gap, because nothing is lost.
// A subscriber skips the change if another follows, and falls silent otherwise.
func TestUndeliveredChangeNamesItsWrite(t *testing.T) {
	skipIfShort(t)
	faultline.ContinueSimulated(t)
	root := t.TempDir()
	output := runFailingTest(t, "TestMirror", "MIRROR=1", "FAULTLINE_BUDGET=2s", "FAULTLINE_ARTIFACTS="+root)
	reports, _ := filepath.Glob(filepath.Join(root, "*", "*", "*", "report.txt"))
	for _, path := range reports {
		text, _ := os.ReadFile(path) // a report that is missing lacks the last pattern
		output += string(text)
	}
	for _, pattern := range []string{
		`TestMirror: 1 finding `,
		`a subscriber misses a change: the server has it`,
		`a subscriber falls silent: the server has it`,
		`n2 wrote the value from n1 to changes \(` + lineWith(t, "stores"),
		lineWith(t, "catches up") + ` +caller`,
		`"a server has to catch up" was true 1 time`,
	} {
		if !regexp.MustCompile(pattern).MatchString(output) {
			t.Errorf("the output lacks %s", pattern)
		}
	}
	if t.Failed() {
		t.Log(output)
	}
}
