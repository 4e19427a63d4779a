package faultline

import (
	"crypto/rand"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/cryptotest"
	"time"

	"github.com/hmdsefi/faultline/fault"
)

// realServer is a server on the real machine that counts what reaches it.
type realServer struct {
	*httptest.Server
	reached atomic.Int32 // new connections and requests
}

func startRealServer(t *testing.T) *realServer {
	t.Helper()
	s := &realServer{}
	s.Server = httptest.NewUnstartedServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { s.reached.Add(1) }))
	s.Config.ConnState = func(_ net.Conn, state http.ConnState) {
		if state == http.StateNew {
			s.reached.Add(1)
		}
	}
	s.Start()
	t.Cleanup(s.Close)
	return s
}

func getAndClose(client *http.Client, url string) {
	if resp, err := client.Get(url); err == nil {
		_ = resp.Body.Close()
	}
}

// thisLine returns the line of its caller.
func thisLine() int {
	_, _, line, _ := runtime.Caller(1)
	return line
}

// TestCallbacksCannotUseTheNetwork tries each way to the network in each kind of callback.
func TestCallbacksCannotUseTheNetwork(t *testing.T) {
	ContinueSimulated(t)
	callbacks := map[string]func(w *World, f func()){
		"role": func(w *World, f func()) {
			w.Role("leader", func(*Node) bool { f(); return true })
			w.Script(fault.Fault{Kind: fault.Kill, At: time.Second, For: time.Second, Target: fault.Target{Group: "servers", Role: "leader"}})
		},
		"invariant":   func(w *World, f func()) { w.Invariant("up", func(*Node) error { f(); return nil }) },
		"final check": func(w *World, f func()) { w.Final("up", func() error { f(); return nil }) },
		"eventually":  func(w *World, f func()) { w.Eventually("up", 100*time.Millisecond, func() error { f(); return nil }) },
	}
	for callback, add := range callbacks {
		server := startRealServer(t)
		address := server.Listener.Addr().String()
		pooled := &http.Client{Transport: &http.Transport{}}
		conn, err := net.Dial("tcp", address)
		if err != nil {
			t.Fatal(err)
		}
		getAndClose(pooled, server.URL) // the server has accepted both connections when this returns
		before := server.reached.Load()

		ways := []struct {
			what string
			line int
			use  func()
		}{
			{"opens a socket", thisLine(), func() { _, _ = net.Dial("tcp", address) }},
			{"opens a socket", thisLine(), func() { _, _ = net.Listen("tcp", "127.0.0.1:0") }},
			{"opens a socket", thisLine(), func() { _, _ = (&http.Client{Transport: &http.Transport{}, Timeout: time.Second}).Head(server.URL) }},
			{"sends a request", thisLine(), func() { _, _ = pooled.Head(server.URL) }},
			{"uses a socket", thisLine(), func() { _, _ = conn.Write([]byte("GET / HTTP/1.0\r\n\r\n")) }},
			{"looks up a name", thisLine(), func() { _, _ = net.LookupHost("localhost") }},
			{"looks up a name", thisLine(), func() { _, _ = net.Dial("tcp", strings.Replace(address, "127.0.0.1", "localhost", 1)) }},
		}
		for _, way := range ways {
			_, err := Once(Options{Duration: 3 * time.Second}, 1, func(w *World) {
				w.GoServers(1, func(*Node) { time.Sleep(time.Hour) })
				add(w, way.use)
			})
			want := fmt.Sprintf(`program_callback_test\.go:%d %s in a callback .*GoClient`, way.line, way.what)
			if err == nil || !regexp.MustCompile(want).MatchString(err.Error()) {
				t.Errorf("%s: the error is %v; want %s", callback, err, want)
			}
		}
		_ = conn.Close()
		if reached := server.reached.Load() - before; reached != 0 {
			t.Errorf("%s: %d connections and requests have reached the real server", callback, reached)
		}
	}
}

func TestCallbacksCannotChangeTheMachine(t *testing.T) {
	ContinueSimulated(t)
	dir := t.TempDir()
	kept, added := filepath.Join(dir, "kept"), filepath.Join(dir, "added")
	for _, way := range []struct {
		what string // empty if it is allowed
		line int
		use  func()
	}{
		{"changes a real file", thisLine(), func() { _ = os.WriteFile(added, nil, 0o600) }},
		{"changes a real file", thisLine(), func() { _ = os.MkdirAll(added, 0o700) }},
		{"changes a real file", thisLine(), func() { _ = os.Rename(kept, added) }},
		{"changes a real file", thisLine(), func() { _ = os.RemoveAll(dir) }},
		{"starts a process", thisLine(), func() { _ = exec.Command("/bin/sh", "-c", ": > "+added).Run() }},
		{"", 0, func() { _, _ = os.ReadFile(kept) }},
	} {
		_, err := Once(Options{Duration: time.Second}, 1, func(w *World) {
			if err := os.WriteFile(kept, nil, 0o600); err != nil { // a setup may
				t.Error(err)
			}
			w.GoServers(1, func(*Node) { time.Sleep(time.Hour) })
			w.Final("uses the machine", func() error { way.use(); return nil })
		})
		want := fmt.Sprintf("program_callback_test.go:%d %s in a callback", way.line, way.what)
		if way.what == "" && err != nil || way.what != "" && !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("the error is %v; want %s", err, want)
		}
		if entries, _ := os.ReadDir(dir); len(entries) != 1 || entries[0].Name() != "kept" {
			t.Fatalf("after line %d the directory has %v", way.line, entries)
		}
	}
}

// TestSetupUsesTheNetwork: a setup may ask a real server, such as for its configuration.
func TestSetupUsesTheNetwork(t *testing.T) {
	ContinueSimulated(t)
	server := startRealServer(t)
	out, err := Once(Options{Duration: time.Second}, 1, func(w *World) {
		w.GoServers(1, func(*Node) { time.Sleep(time.Hour) })
		conn, err := net.Dial("tcp", server.Listener.Addr().String())
		if err != nil {
			t.Error(err)
			return
		}
		defer func() { _ = conn.Close() }()
		if _, err := conn.Write([]byte("GET / HTTP/1.0\r\n\r\n")); err != nil {
			t.Error(err)
		}
		if response, err := io.ReadAll(conn); !strings.Contains(string(response), "200 OK") {
			t.Errorf("the response is %q, %v", response, err)
		}
	})
	if err != nil || out.Failure != nil {
		t.Errorf("the run has the error %v and the failure %v", err, out.Failure)
	}
}

// TestCallbackLeavesATimer: the run's clock passes the timer of a callback, as the timeout of a refused request leaves it.
func TestCallbackLeavesATimer(t *testing.T) {
	ContinueSimulated(t)
	_, err := Once(Options{Duration: 3 * time.Second}, 1, func(w *World) {
		w.GoServers(1, func(*Node) {
			for {
				time.Sleep(time.Second)
			}
		})
		w.Invariant("sets a timer", func(*Node) error {
			time.AfterFunc(time.Millisecond, func() {})
			return nil
		})
	})
	if err != nil {
		t.Error(err)
	}
}

// TestCheckDrawsRandomBytes: a check that reads crypto/rand must not change the bytes that a program reads.
func TestCheckDrawsRandomBytes(t *testing.T) {
	ContinueSimulated(t)
	cryptotest.SetGlobalRandom(t, 1)
	read := func(checkDraws bool) (texts []string) {
		_, err := Once(Options{Duration: time.Second}, 1, func(w *World) {
			w.GoServers(1, func(*Node) {
				for range 10 {
					texts = append(texts, rand.Text())
					time.Sleep(time.Millisecond)
				}
				time.Sleep(time.Hour)
			})
			w.Invariant("draws", func(*Node) error {
				if checkDraws {
					rand.Text()
				}
				return nil
			})
		})
		if err != nil {
			t.Fatal(err)
		}
		return texts
	}
	if alone, observed := read(false), read(true); len(alone) != 10 || !slices.Equal(alone, observed) {
		t.Errorf("the program reads %q alone, and %q beside the check", alone, observed)
	}
}

// TestSetupLeavesAGoroutine: such a goroutine cannot outlive the simulation, so the error names its line.
func TestSetupLeavesAGoroutine(t *testing.T) {
	ContinueSimulated(t)
	var line int
	for _, waits := range []bool{true, false} {
		_, err := Once(Options{Duration: time.Second}, 1, func(w *World) {
			w.GoServers(1, func(*Node) { time.Sleep(time.Hour) })
			end := make(chan struct{})
			line = thisLine() + 1
			go func() { <-end }()
			w.Final("ends the goroutine", func() error {
				if !waits {
					close(end)
				}
				return nil
			})
		})
		want := fmt.Sprintf("has started a goroutine at program_callback_test.go:%d,", line)
		if waits && !strings.Contains(fmt.Sprint(err), want) || !waits && err != nil {
			t.Errorf("the goroutine waits: %v; the error is %v", waits, err)
		}
	}
}

func TestGoroutineOfTheSetupHidesNoFailure(t *testing.T) {
	ContinueSimulated(t)
	out, err := Once(Options{Duration: time.Second}, 1, func(w *World) {
		w.GoServers(1, func(*Node) { panic("planted") })
		go func() { select {} }()
	})
	if err != nil || out.Failure == nil || out.Failure.Message != "planted" {
		t.Errorf("the run has the error %v and the failure %v", err, out.Failure)
	}
}
