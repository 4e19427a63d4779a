package ledger

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/check/isolation"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/workload"
)

// ledger is a server with a log of writes, which has keys, transactions and a watch. bug names its mistake.
type ledger struct {
	bug  string
	file *os.File

	mu       sync.Mutex
	log      []ledgerEntry
	loaded   int // entries of earlier processes
	watchers map[chan ledgerEntry]bool
}

type ledgerEntry struct {
	Rev   int    `json:"rev"`
	Key   string `json:"key"`
	Value string `json:"value"`
}

func (l *ledger) serve() {
	l.file, _ = os.OpenFile("/log", os.O_RDWR|os.O_CREATE|os.O_APPEND, 0o600)
	for entries := json.NewDecoder(l.file); entries.More(); l.loaded++ {
		var e ledgerEntry
		_ = entries.Decode(&e)
		l.log = append(l.log, e)
	}
	l.watchers = map[chan ledgerEntry]bool{}
	mux := http.NewServeMux()
	mux.HandleFunc("PUT /kv/{key}", l.put)
	mux.HandleFunc("GET /kv/{key}", l.get)
	mux.HandleFunc("POST /txn", l.transact)
	mux.HandleFunc("GET /watch", l.watch)
	_ = http.ListenAndServe(":80", mux)
}

func replyWith(w http.ResponseWriter, v any) {
	_ = json.NewEncoder(w).Encode(v) // helps
}

// add needs l.mu.
func (l *ledger) add(key, value string) ledgerEntry {
	e := ledgerEntry{len(l.log) + 1, key, value}
	_ = json.NewEncoder(l.file).Encode(e) // appends
	_ = l.file.Sync()
	l.log = append(l.log, e)
	for watcher := range l.watchers {
		watcher <- e
	}
	return e
}

func (l *ledger) valuesOf(key string) (values []string) {
	for _, e := range l.log {
		if e.Key == key {
			values = append(values, e.Value)
		}
	}
	return values
}

func (l *ledger) put(w http.ResponseWriter, r *http.Request) {
	value, err := io.ReadAll(r.Body)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	replyWith(w, map[string]int{"rev": l.add(r.PathValue("key"), string(value)).Rev}) // acknowledges
}

func (l *ledger) get(w http.ResponseWriter, r *http.Request) {
	l.mu.Lock()
	defer l.mu.Unlock()
	switch key, values := r.PathValue("key"), l.valuesOf(r.PathValue("key")); {
	case len(values) == 0:
		http.NotFound(w, r)
	case l.bug == "hides" && l.loaded > 0 && key == "k0":
		replyWith(w, values[0]) // hides one key
	case l.bug == "hides" && l.loaded > 0 && key == "k1":
		replyWith(w, values[0]) // hides another key
	default:
		replyWith(w, values[len(values)-1])
	}
}

func (l *ledger) transact(w http.ResponseWriter, r *http.Request) {
	var steps []workload.Step
	if err := json.NewDecoder(r.Body).Decode(&steps); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	for i, s := range steps {
		if s.Do == workload.Read {
			steps[i].Value = strings.Join(l.valuesOf(s.Key), "")
		} else {
			l.add(s.Key, s.Value) // tears
		}
	}
	replyWith(w, steps)
}

func (l *ledger) watch(w http.ResponseWriter, r *http.Request) {
	from, _ := strconv.Atoi(r.FormValue("from"))
	live := make(chan ledgerEntry, 1<<16)
	l.mu.Lock()
	past := l.log
	if l.bug != "no bug" {
		l.mu.Unlock()
		if l.bug == "wide gap" {
			time.Sleep(200 * time.Millisecond)
		}
		l.mu.Lock()
	}
	l.watchers[live] = true
	l.mu.Unlock()
	defer func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		delete(l.watchers, live)
	}()
	send := func(e ledgerEntry) {
		if e.Rev >= from {
			replyWith(w, e)
			_ = http.NewResponseController(w).Flush()
		}
	}
	for _, e := range past {
		send(e)
	}
	for {
		select {
		case e := <-live:
			send(e)
		case <-r.Context().Done():
			return
		}
	}
}

var planted = flag.String("bug", "", "run TestLedger with this bug")

// TestLedger is the test that the tests below run in processes of their own.
func TestLedger(t *testing.T) {
	bug := *planted
	if bug == "" {
		t.Skip("it fails on purpose")
	}
	faultline.Run(t, faultline.Options{}, func(w *faultline.World) {
		w.GoServers(1, func(*faultline.Node) { (&ledger{bug: bug}).serve() })
		api := workload.HTTP{}
		var load workload.Workload = api.Stream("PUT /kv/{key}", "GET /watch?from={from}", "rev")
		crash := fault.Fault{Kind: fault.Kill, Target: fault.Target{Group: "servers", Pick: fault.All}, At: 3 * time.Second, For: time.Millisecond}
		switch bug {
		case "hides":
			load = api.Keys("PUT /kv/{key}", "GET /kv/{key}")
		case "tears":
			load = workload.Transactions{Isolation: isolation.Serializable, Run: transactAt(api)}
			crash.At, crash.When = 0, fault.Trigger{Op: "sync", After: true, Nth: 20}
		}
		workload.Add(w, workload.Options{Without: workload.Progress, Within: 2 * time.Second}, load)
		w.Faults(nil)
		w.Script(crash)
	})
}

func transactAt(api workload.HTTP) func(workload.Call, []workload.Step) error {
	return func(c workload.Call, steps []workload.Step) error {
		request, _ := json.Marshal(steps)
		response, err := api.Send(c, "POST /txn "+string(request))
		if err != nil {
			return err
		}
		return json.Unmarshal([]byte(response), &steps)
	}
}

// runLedger returns the output of TestLedger.
func runLedger(t *testing.T, bug string, env ...string) string {
	t.Helper()
	child := exec.Command(os.Args[0], "-test.v", "-test.run=^TestLedger$", "-bug="+bug)
	child.Env = append(child.Environ(), "FAULTLINE_ARTIFACTS="+t.TempDir(), "FAULTLINE_SHRINK=off",
		"FAULTLINE_SEEDS=", "FAULTLINE_BUDGET=500ms", "FAULTLINE_SITES=off", "FAULTLINE_PARALLEL=1")
	child.Env = append(child.Env, env...)
	output, _ := child.CombinedOutput() // it fails
	return string(output)
}

// lineWith returns the place of the line of this file that ends with a comment, as a pattern.
func lineWith(t *testing.T, comment string) string {
	t.Helper()
	const file = "ledger_linux_test.go"
	text, err := os.ReadFile(file)
	before, _, ok := strings.Cut(string(text), " // "+comment+"\n")
	if err != nil || !ok {
		t.Fatalf("no line ends with %q: %v", comment, err)
	}
	return regexp.QuoteMeta(fmt.Sprintf("%s:%d", file, strings.Count(before, "\n")+1))
}

func wantPatterns(t *testing.T, output string, patterns ...string) {
	t.Helper()
	for _, pattern := range patterns {
		if !regexp.MustCompile(pattern).MatchString(output) {
			t.Errorf("the output lacks %s", pattern)
		}
	}
	if t.Failed() {
		t.Log(output)
	}
}

func TestCausesBehindOneHelperAreTwoFindings(t *testing.T) {
	faultline.ContinueSimulated(t)
	summary := filepath.Join(t.TempDir(), "summary.md")
	output := runLedger(t, "hides", "GITHUB_ACTIONS=true", "GITHUB_WORKSPACE="+t.TempDir(), "GITHUB_STEP_SUMMARY="+summary)
	wantPatterns(t, output,
		`confirmed put.*\(`+lineWith(t, "acknowledges"),
		lineWith(t, "helps")+` +helper `,
		`\d  [a-z ]+ `+lineWith(t, "hides one key")+` +Keys: the server has it`,
		`\d  [a-z ]+ `+lineWith(t, "hides another key")+` +Keys: the server has it`,
	)
	text, _ := os.ReadFile(summary)
	details := strings.Split(string(text), "<details>")[1:]
	for _, d := range details {
		if strings.Count(d, "had the value in log") != 1 || strings.Contains(d, "get(k0)") == strings.Contains(d, "get(k1)") {
			t.Errorf("the summary of the job must tell one fate for each finding:\n%s", d)
		}
	}
	if len(details) < 2 {
		t.Errorf("the summary of the job lacks a finding:\n%s", text)
	}
}

func TestTornTransactionNamesItsParts(t *testing.T) {
	faultline.ContinueSimulated(t)
	wantPatterns(t, runLedger(t, "tears"),
		`a transaction is torn: n1 responded to `,
		`n1 wrote \S+, another part of that transaction, to log \(`+lineWith(t, "appends"),
		`had received the value at \S+ but not stored it`,
		lineWith(t, "tears")+` +caller `,
		`1  torn transaction +\S+ +Transactions: the server has stored only a part`,
	)
}

func TestRecheckOpensTheGapOfAHalfFix(t *testing.T) {
	faultline.ContinueSimulated(t)
	root := t.TempDir()
	output := runLedger(t, "wide gap", "FAULTLINE_ARTIFACTS="+root)
	wantPatterns(t, output, `TestLedger: [12] findings?`, `1  a subscriber misses a change +ledger_linux_test.go:\d+ +Stream: the server has it`)
	lists, _ := filepath.Glob(filepath.Join(root, "*", "*", "recheck.json"))
	if len(lists) != 1 {
		t.Fatalf("the search has written %d lists of findings", len(lists))
	}
	pretendEdit(t, lists[0])
	wantPatterns(t, runLedger(t, "short gap", "FAULTLINE_RECHECK="+lists[0]), `finding 1: still there: it fails with a stall at ledger_linux_test.go`)
	wantPatterns(t, runLedger(t, "no bug", "FAULTLINE_RECHECK="+lists[0]),
		`finding 1: not seen: it is absent from \d+ runs with its faults, and from \d+ with a stall in ledger_linux_test.go`)
}

// pretendEdit makes a list of findings look as if another program had written it.
func pretendEdit(t *testing.T, path string) {
	t.Helper()
	list, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, bytes.Replace(list, []byte(`"binary":"`), []byte(`"binary":"0`), 1), 0o600); err != nil {
		t.Fatal(err)
	}
}
