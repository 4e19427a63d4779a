package workload_test

import (
	"errors"
	"io"
	"net/http"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/workload"
)

// simulated prepares a test that has ordinary programs.
func simulated(t *testing.T) {
	t.Helper()
	if testing.Short() {
		t.Skip("builds a test binary with the simulated runtime")
	}
	faultline.ContinueSimulated(t)
}

// ledger is a server that appends each write to a file. A variable stands in for its replay of that file.
type ledger struct {
	leavesExport bool // an export that fails leaves its file behind
	hidesErrors  bool // a write that fails is confirmed

	mu     sync.Mutex
	values map[string]string
}

func (l *ledger) ServeHTTP(out http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	l.mu.Lock()
	defer l.mu.Unlock()
	switch {
	case err != nil:
	case r.URL.Path == "/export":
		if err = os.WriteFile("/export", make([]byte, 8000), 0o600); err == nil || !l.leavesExport {
			_ = os.Remove("/export")
		}
	case r.Method == http.MethodGet:
		_, _ = io.WriteString(out, l.values[r.URL.Path])
	default:
		if err = appendToFile(body); err == nil {
			l.values[r.URL.Path] = string(body)
		} else if l.hidesErrors {
			err = nil
		}
	}
	if err != nil {
		http.Error(out, err.Error(), http.StatusInsufficientStorage)
	}
}

func appendToFile(data []byte) error {
	file, err := os.OpenFile("/log", os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		return err
	}
	_, err = file.Write(data)
	return errors.Join(err, file.Close())
}

var rarePauses = fault.Default().Only(fault.Pause).Rarer(10)

func TestSmallDisk(t *testing.T) {
	simulated(t)
	for _, c := range []struct {
		leavesExport, hidesErrors bool
		want                      string
	}{
		{want: ""},
		{leavesExport: true, want: "a failed operation keeps a disk full\ndb had 4000 bytes of room"},
		{hidesErrors: true, want: "so "},
	} {
		wantVerdict(t, 8, c.want, func(w *faultline.World) {
			l := &ledger{leavesExport: c.leavesExport, hidesErrors: c.hidesErrors, values: map[string]string{}}
			w.GoServer("db", func(*faultline.Node) { _ = http.ListenAndServe(":80", l) })
			web := workload.HTTP{}
			export := workload.Admin{Name: "export", Do: func(c workload.Call, _ string) error {
				_, err := web.Send(c, "POST /export")
				return err
			}}
			promises := workload.Options{Survives: workload.SmallDisk, Takeover: 2 * time.Second, LargestValue: 256}
			workload.Add(w, promises, web.Keys("PUT /{key}", "GET /{key}"), export)
			w.Faults(rarePauses)
		})
	}
}

func TestStaysUp(t *testing.T) {
	simulated(t)
	const exits = "the servers stay up: db has exited with code 3 at mishaps_linux_test.go:"
	for _, c := range []struct {
		survives workload.Mishap
		fault    fault.Kind // makes the server exit
		want     string
	}{
		{workload.StaysUp, fault.Pause, exits},
		{workload.StaysUp, fault.ReadOnlyDisk, ""},
		{workload.StaysUp, fault.Terminate, ""},
		{0, fault.Pause, ""},
	} {
		wantVerdict(t, 1, c.want, func(w *faultline.World) {
			l := &ledger{values: map[string]string{}}
			w.GoServer("db", func(*faultline.Node) {
				go func() { _ = http.ListenAndServe(":80", l) }()
				for last := time.Now(); time.Since(last) < time.Second && appendToFile(nil) == nil; time.Sleep(time.Second / 2) {
					last = time.Now()
				}
				os.Exit(3)
			})
			promises := workload.Options{Survives: c.survives, Takeover: 2 * time.Second, LargestValue: 256}
			workload.Add(w, promises, workload.HTTP{}.Keys("PUT /{key}", "GET /{key}"))
			w.Faults(nil)
			w.Script(fault.Fault{Kind: c.fault, Target: fault.Target{Nodes: []string{"db"}}, At: 2 * time.Second, For: 2 * time.Second})
		})
	}
}

// A fault with a trigger kills a server within that server's own event.
func TestAimedKillIsNoExit(t *testing.T) {
	for _, killsItself := range []bool{false, true} {
		want := map[bool]string{true: "n3 has killed itself"}[killsItself]
		wantVerdict(t, 1, want, func(w *faultline.World) {
			s := addFronts(w, func(f *front, c command) reply {
				if killsItself && f.node.Name() == "n3" && len(w.Active()) > 0 {
					f.node.Kill()
				}
				return f.apply(c)
			})
			promises := withoutFailover
			promises.Survives = workload.StaysUp
			workload.Add(w, promises, s.keys())
			w.Faults(nil)
			aimed := killOf("n2")
			aimed.When = fault.Trigger{Op: "send", After: true, Node: "n2"}
			w.Script(aimed)
		})
	}
}

// The bug is a store that drops each write whose timestamp is a minute older than the newest.
func TestWrongClocks(t *testing.T) {
	setup := func(survives workload.Mishap, trustsClocks bool) func(*faultline.World) {
		return func(w *faultline.World) {
			keys := addCallbackFleet(w, blueprint{})[0].(workload.Keys)
			put, newest := keys.Put, time.Time{}
			keys.Put = func(c workload.Call, key, value string) error {
				now := w.Sim().Node(c.Node).Now()
				if trustsClocks && newest.Sub(now) > time.Minute {
					return nil
				}
				newest = now
				return put(c, key, value)
			}
			workload.Add(w, workload.Options{Survives: survives, Takeover: 4 * time.Second}, keys)
			w.Faults(fault.Default().Only(fault.Kill, fault.ClockStep, fault.ClockOffset))
		}
	}
	wantVerdict(t, 10, "", setup(0, true))
	wantVerdict(t, 10, "so ", setup(workload.WrongClocks, true))
	faultline.Run(t, faultline.Options{Seeds: 20}, setup(workload.WrongClocks, false))
}

func TestAdminTargetsEachServer(t *testing.T) {
	var targets string
	wantVerdict(t, 10, "", func(w *faultline.World) {
		called, workloads := addCallbackServers(w, blueprint{needsCoordinator: true})
		drain := workload.Admin{Name: "drain", Do: func(_ workload.Call, target string) error {
			if target != "coordinator" {
				return workload.Refused(errors.New("no coordinator"))
			}
			if w.Sim().Node("operator-1") != nil {
				targets += target
			}
			return nil
		}}
		workload.Add(w, workload.Options{Takeover: time.Second, Servers: called}, append(workloads, drain)...)
		w.Faults(rarePauses)
	})
	if !strings.Contains(targets, "coordinator") {
		t.Error("no operator has targeted the server that clients do not call")
	}
}
