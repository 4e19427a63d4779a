package workload_test

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/workload"
)

// diary is a server with keys and a counter in one file. bugs names its mistakes.
type diary struct {
	bugs []string
	mu   sync.Mutex

	Values map[string][]byte // JSON writes them in base64
	Count  int
}

func (d *diary) has(bug string) bool { return strings.Contains(strings.Join(d.bugs, " "), bug) }

func (d *diary) serve() {
	d.load()
	mux := http.NewServeMux()
	if d.has("refuses") && len(d.Values) > 0 {
		d.refuse()
	}
	mux.HandleFunc("PUT /kv/{key}", d.put)
	mux.HandleFunc("GET /kv/{key}", d.get)
	mux.HandleFunc("POST /count", d.increment)
	mux.HandleFunc("GET /count", d.count)
	_ = http.ListenAndServe(":80", mux)
}

// refuse never returns. Clients get one error, whether or not the server knows why.
func (d *diary) refuse() {
	log.Print("tolerating a missed ping")
	go func() {
		for ; d.has("complains"); time.Sleep(100 * time.Millisecond) {
			log.Print("cannot read the term")
		}
	}()
	_ = http.ListenAndServe(":80", http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		http.Error(w, "no leader", http.StatusServiceUnavailable)
	}))
}

func (d *diary) load() {
	d.Values = map[string][]byte{}
	data, err := os.ReadFile("/state")
	if err != nil {
		return
	}
	if r, err := gzip.NewReader(bytes.NewReader(data)); err == nil {
		data, _ = io.ReadAll(r)
	}
	if err := json.Unmarshal(data, d); err != nil {
		log.Fatal(err) // gives up
	}
	if d.has("forgets-keys") {
		clear(d.Values)
	}
	if d.has("forgets-count") {
		d.Count = 0
	}
}

func (d *diary) save() {
	var data bytes.Buffer
	if d.has("compresses") && (!d.has("when-large") || len(d.Values) > 2) {
		w := gzip.NewWriter(&data)
		_, _ = json.NewEncoder(w).Encode(d), w.Close()
	} else {
		_ = json.NewEncoder(&data).Encode(d)
	}
	f, _ := os.Create("/state.new")
	_, _ = f.Write(data.Bytes())
	if !d.has("no-sync") {
		_ = f.Sync()
	}
	_, _ = f.Close(), os.Rename("/state.new", "/state") // replaces
	dir, _ := os.Open("/")
	_, _ = dir.Sync(), dir.Close()
}

func (d *diary) put(w http.ResponseWriter, r *http.Request) {
	value, err := io.ReadAll(r.Body)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.Values[r.PathValue("key")] = value; !d.has("confirms-early") || r.PathValue("key") == "k0" {
		d.save()
	}
	if d.has("silently") {
		done := make(chan struct{})
		go finish(done) // hands off
		<-done
		return
	}
	w.WriteHeader(http.StatusOK) // confirms
}

func finish(done chan<- struct{}) { close(done) }

func (d *diary) get(w http.ResponseWriter, r *http.Request) {
	d.mu.Lock()
	defer d.mu.Unlock()
	_, _ = w.Write(d.Values[r.PathValue("key")]) // responds
}

func (d *diary) increment(w http.ResponseWriter, _ *http.Request) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.Count++
	d.save()
	w.WriteHeader(http.StatusOK)
}

func (d *diary) count(w http.ResponseWriter, _ *http.Request) {
	d.mu.Lock()
	defer d.mu.Unlock()
	_, _ = fmt.Fprint(w, d.Count) // counts
}

// TestDiary is the test that the tests below run in processes of their own.
func TestDiary(t *testing.T) {
	bugs := strings.Fields(os.Getenv("DIARY_BUGS"))
	if len(bugs) == 0 {
		t.Skip("it fails on purpose")
	}
	faultline.Run(t, faultline.Options{ColdStarts: -1}, func(w *faultline.World) {
		drawn := bugs
		if bugs[0] == "refuses" && w.Draw("complains", 0, 1) == 1 {
			drawn = []string{"refuses", "complains"}
		}
		w.GoServers(1, func(*faultline.Node) { (&diary{bugs: drawn}).serve() })
		if bugs[0] == "unready" {
			w.Ready(func(string) error { return errors.New("no peers") })
		}
		api := workload.HTTP{}
		workloads := []workload.Workload{api.Keys("PUT /kv/{key}", "GET /kv/{key}")}
		if strings.Contains(bugs[0], "count") {
			workloads = append(workloads, api.Counter("POST /count", "GET /count"))
		}
		workload.Add(w, workload.Options{Without: workload.Progress, Within: 2 * time.Second}, workloads...)
		w.Faults(nil)
		crash := fault.Fault{Kind: fault.Kill, Target: fault.Target{Group: "servers", Pick: fault.All}, At: 3 * time.Second, For: time.Millisecond}
		if bugs[0] == "no-sync" {
			crash.Kind, crash.Profile = fault.PowerLoss, "lose-all"
		}
		w.Script(crash)
	})
}

// runDiary returns the output of TestDiary.
func runDiary(t *testing.T, bugs string, env ...string) string {
	t.Helper()
	return runFailingTest(t, "TestDiary", append(env, "DIARY_BUGS="+bugs)...)
}

// runFailingTest returns the output of a short search in another process.
func runFailingTest(t *testing.T, name string, env ...string) string {
	t.Helper()
	child := exec.Command(os.Args[0], "-test.v", "-test.run=^"+name+"$")
	child.Env = append(child.Environ(), "FAULTLINE_ARTIFACTS="+t.TempDir(), "FAULTLINE_SHRINK=off",
		"FAULTLINE_BUDGET=100ms", "FAULTLINE_SITES=off", "FAULTLINE_PARALLEL=1")
	child.Env = append(child.Env, env...)
	output, _ := child.CombinedOutput() // it fails
	return string(output)
}

// lineWith returns the place of the line of the caller's file that ends with a comment, as a pattern.
func lineWith(t *testing.T, comment string) string {
	t.Helper()
	_, file, _, _ := runtime.Caller(1)
	file = filepath.Base(file)
	text, err := os.ReadFile(file)
	before, _, ok := strings.Cut(string(text), " // "+comment+"\n")
	if err != nil || !ok {
		t.Fatalf("no line ends with %q: %v", comment, err)
	}
	return regexp.QuoteMeta(fmt.Sprintf("%s:%d", file, strings.Count(before, "\n")+1))
}

func TestFailureNamesItsCause(t *testing.T) {
	skipIfShort(t)
	faultline.ContinueSimulated(t)
	const absence = "no disk|had not|no longer|has it"
	for _, c := range []struct {
		bugs      string
		says      []string
		isNotSaid string
	}{
		{bugs: "confirms-early", says: []string{
			`confirmed put\(.*z\), when it was on no disk \(` + lineWith(t, "confirms"),
			`1  (lost write|stale read) +` + lineWith(t, "confirms") + ` +Keys: confirmed before`,
		}},
		{bugs: "confirms-early silently", says: []string{`when it was on no disk \(` + lineWith(t, "hands off")}},
		{bugs: "forgets-keys", says: []string{
			`when it was synced on 1 of 1 disk`,
			`n1 started again, and read state\n`,
			`removed the value from state; that was the last copy \(` + lineWith(t, "replaces"),
			`responded to get\(\w+\) with nothing \(` + lineWith(t, "responds"),
		}},
		// Some releases of Go leave a small file plain.
		{bugs: "forgets-keys compresses", says: []string{"(no value shows|only some values show) on the disks"}, isNotSaid: absence},
		{bugs: "forgets-keys compresses when-large", says: []string{"only some values show on the disks"}, isNotSaid: absence},
		{bugs: "forgets-count forgets-keys", says: []string{
			`the same run has another cause`,
			`\d  lost write +` + lineWith(t, "counts") + ` +Counter, `,
			`\d  lost write +\S+ +Keys: `,
		}},
		{bugs: "no-sync", says: []string{
			`lost unsynced changes to state`,
			`n1 opened state, which was empty; the power loss at 3s had undone changes to it`,
			`exited with code 1.*` + lineWith(t, "gives up"),
		}},
		{bugs: "unready", says: []string{`the system does not start\n\s*\n.*not ready: no peers`}, isNotSaid: `start: the server does not respond`},
		{bugs: "refuses", says: []string{
			`n1 confirmed put\(.*\), the last write that succeeded\n.*kill on n1.*\n.*n1 started again`,
			`n1, 1 time: tolerating a missed ping`,
			`TestDiary: 2 findings`,
			`finding \d.*no leader.*; n1 keeps logging: cannot read the term`,
		}},
	} {
		t.Run(c.bugs, func(t *testing.T) {
			output := runDiary(t, c.bugs)
			for _, pattern := range c.says {
				if !regexp.MustCompile(pattern).MatchString(output) {
					t.Errorf("the output lacks %s", pattern)
				}
			}
			if c.isNotSaid != "" && regexp.MustCompile(c.isNotSaid).MatchString(output) {
				t.Errorf("the output has %s", c.isNotSaid)
			}
			if t.Failed() {
				t.Log(output)
			}
		})
	}
}

func TestShrunkArtifactHasTheFate(t *testing.T) {
	faultline.ContinueSimulated(t)
	root := t.TempDir()
	output := runDiary(t, "confirms-early", "FAULTLINE_ARTIFACTS="+root, "FAULTLINE_SHRINK=10s")
	reports, _ := filepath.Glob(filepath.Join(root, "*", "*", "*", "report.min.json"))
	if len(reports) == 0 {
		t.Fatalf("nothing was shrunk:\n%s", output)
	}
	text, _ := os.ReadFile(reports[0])
	if !regexp.MustCompile(`(?s)"cause": "confirmed before any disk had it".*"kind": "received".*"record": [1-9]`).Match(text) {
		t.Errorf("the report lacks the fate:\n%s", text)
	}
}

func TestRecheckTellsCausesApart(t *testing.T) {
	faultline.ContinueSimulated(t)
	root := t.TempDir()
	output := runDiary(t, "forgets-count forgets-keys", "FAULTLINE_ARTIFACTS="+root)
	number := regexp.MustCompile(`finding (\d), .*: Keys: `).FindStringSubmatch(output)
	lists, _ := filepath.Glob(filepath.Join(root, "*", "*", "recheck.json"))
	if number == nil || len(lists) != 1 {
		t.Fatalf("the search has not found the keys:\n%s", output)
	}
	output = runDiary(t, "forgets-count", "FAULTLINE_RECHECK="+lists[0])
	if strings.Count(output, ": still there: ") != 1 || strings.Contains(output, "finding "+number[1]+": still there") {
		t.Errorf("only the counter is still wrong:\n%s", output)
	}
}
