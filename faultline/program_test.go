package faultline

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/internal/runner/world/programs"
	"github.com/hmdsefi/faultline/simgo"
)

// tally is a server in ordinary Go. It keeps a number in a file and adds what it is sent.
func tally(*Node) {
	http.HandleFunc("/add", func(w http.ResponseWriter, r *http.Request) {
		n, err := addToFile("/data/total", r.FormValue("n"))
		if err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
			return
		}
		_, _ = fmt.Fprintln(w, n)
	})
	panic(http.ListenAndServe(":80", nil))
}

func addToFile(name, add string) (int, error) {
	old, err := os.ReadFile(name)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return 0, err
	}
	total, _ := strconv.Atoi(string(old))
	n, err := strconv.Atoi(add)
	if err != nil {
		return 0, err
	}
	return total + n, replaceFile(name, fmt.Sprint(total+n))
}

// replaceFile replaces a file in /data, so that a power loss leaves the old one or the new one.
func replaceFile(name, text string) error {
	if err := os.MkdirAll("/data", 0o755); err != nil {
		return err
	}
	f, err := os.Create(name + ".new")
	if err != nil {
		return err
	}
	_, err = f.WriteString(text)
	if err = errors.Join(err, f.Sync(), f.Close(), os.Rename(name+".new", name)); err != nil {
		return err
	}
	d, err := os.Open("/data")
	if err != nil {
		return err
	}
	return errors.Join(d.Sync(), d.Close())
}

// adder adds 1 again and again, and records what it is answered.
func adder(c *Client) {
	client := http.Client{Timeout: 500 * time.Millisecond}
	for range c.Operations() {
		c.Sleep(time.Duration(c.Rand().IntN(100)) * time.Millisecond)
		op := c.Invoke("add", 1)
		resp, err := client.Get("http://n1/add?n=1")
		if err != nil {
			op.Unknown(err.Error())
			continue
		}
		body, err := io.ReadAll(resp.Body)
		_ = resp.Body.Close()
		total, notNumber := strconv.Atoi(strings.TrimSpace(string(body)))
		if err != nil || notNumber != nil || resp.StatusCode != http.StatusOK {
			op.Unknown(fmt.Sprint(resp.Status, err))
			continue
		}
		op.OK(total)
	}
}

// An ordinary HTTP server keeps what it has acknowledged through kills and power losses.
func TestGoServerKeepsItsFiles(t *testing.T) {
	if testing.Short() {
		t.Skip("builds a test binary with the simulated runtime")
	}
	Run(t, Options{Seeds: 5, Duration: 5 * time.Second}, func(w *World) {
		w.GoServers(1, tally)
		w.GoClient("c1", adder)
		w.Faults(fault.Default().Only(fault.Kill, fault.PowerLoss, fault.Isolate, fault.Delay))
		w.Final("the total grows", func() error { return totalsGrow(w.History()) })
	})
}

func totalsGrow(h *history.History) error {
	last, answers := 0, 0
	for _, op := range h.Operations() {
		total, ok := op.Output.(int)
		if !ok {
			continue
		}
		answers++
		if total <= last {
			return fmt.Errorf("%v answers %d after %d", op, total, last)
		}
		last = total
	}
	if answers < 10 {
		return fmt.Errorf("only %d requests were answered", answers)
	}
	return nil
}

// Callback nodes, procs and programs share one world.
func TestGoServerBesideProc(t *testing.T) {
	if testing.Short() {
		t.Skip("builds a test binary with the simulated runtime")
	}
	Run(t, Options{Seeds: 2, Duration: 3 * time.Second}, func(w *World) {
		w.GoServer("echo", func(*Node) {
			l, err := net.Listen("tcp", ":7")
			for err == nil {
				var c net.Conn
				if c, err = l.Accept(); err == nil {
					go func() { _, _ = io.Copy(c, c); _ = c.Close() }()
				}
			}
			panic(err)
		})
		answered := w.Reachable("an answer arrives")
		w.Client("c1", func(c *Client) {
			conn, err := c.Streams().DialWait(c.Proc, "echo", "7")
			if err != nil {
				w.Fail("dial", "%v", err)
				return
			}
			rw := conn.In(c.Proc)
			if _, err := rw.Write([]byte("hello\n")); err != nil {
				w.Fail("write", "%v", err)
			}
			if line, err := bufio.NewReader(rw).ReadString('\n'); line == "hello\n" {
				answered()
			} else {
				w.Fail("read", "%q, %v", line, err)
			}
		})
	})
}

// A client in ordinary Go cannot receive messages, and is told so.
func TestGoClientHasNoProc(t *testing.T) {
	c := &Client{node: &Node{}}
	defer func() {
		if text := fmt.Sprint(recover()); !strings.Contains(text, "Client.Recv was called by a client of World.GoClient") {
			t.Errorf("Recv panics with %q", text)
		}
	}()
	c.Recv()
}

// Elsewhere than on Linux tests say where they run, before anything is built.
func TestWhyNoPrograms(t *testing.T) {
	for system, runs := range map[string]bool{"linux/amd64": true, "linux/arm64": true, "linux/386": false, "darwin/arm64": false, "windows/amd64": false} {
		goos, goarch, _ := strings.Cut(system, "/")
		why := programs.WhyUnavailable(goos, goarch)
		says := strings.Contains(why, "this is "+system+"; run the test ") && strings.Contains(why, map[bool]string{true: "with GOARCH=amd64", false: "in a container"}[goos == "linux"])
		if runs != (why == "") || runs == says {
			t.Errorf("%s: %q", system, why)
		}
	}
}

// In a binary without the runtime a setup with programs is one error, not a green test.
func TestOnceNeedsRuntime(t *testing.T) {
	if simgo.Available() {
		t.Skip("this binary has the runtime")
	}
	_, err := Once(Options{Duration: time.Second}, 1, func(w *World) { w.GoServers(3, tally) })
	if want := "call faultline.ContinueSimulated"; err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("Once returns %v, want %q", err, want)
	}
}

// A program that has exited with an error does not start again once its node has left.
func TestLeaveAfterExit(t *testing.T) {
	if testing.Short() {
		t.Skip("builds a test binary with the simulated runtime")
	}
	ContinueSimulated(t)
	n1 := fault.Target{Nodes: []string{"n1"}}
	leave := fault.Fault{Kind: fault.Leave, At: 500 * time.Millisecond, Target: n1}
	join := fault.Fault{Kind: fault.Join, At: 1500 * time.Millisecond, Target: n1}
	for _, c := range []struct {
		faults []fault.Fault
		starts string // before the quiet phase
	}{
		{nil, "[0s 1s 2s]"},
		{[]fault.Fault{leave}, "[0s]"},
		{[]fault.Fault{leave, join}, "[0s 1.5s 2.5s]"},
	} {
		var starts []time.Duration
		out, err := Once(Options{Duration: 4 * time.Second}, 1, func(w *World) {
			quiet, _ := w.QuietAt()
			w.GoServer("n1", func(*Node) {
				if at := time.Since(time.Unix(946684800, 0)).Round(time.Millisecond); at < quiet {
					starts = append(starts, at)
				}
				os.Exit(1)
			})
			w.Script(c.faults...)
		})
		if err != nil || out.Failure != nil {
			t.Fatal(err, out.Failure)
		}
		if got := fmt.Sprint(starts); got != c.starts {
			t.Errorf("with the faults %v, n1 has started at %s, want %s", c.faults, got, c.starts)
		}
	}
}

// A program that never waits is found within Options.Timeout, so that the run is not abandoned.
func TestTimeoutOfProgram(t *testing.T) {
	if testing.Short() {
		t.Skip("builds a test binary with the simulated runtime")
	}
	ContinueSimulated(t)
	out, err := Once(Options{Duration: time.Second, Timeout: 4 * time.Second}, 1, func(w *World) {
		w.GoServer("n1", func(*Node) {
			for time.Now().Year() < 3000 { // the clock stands still meanwhile
			}
		})
	})
	if err != nil {
		t.Fatal(err)
	}
	if f := out.Failure; f == nil || f.Kind != simgo.KindLoop || !strings.Contains(f.Message, "for 2s of real time") {
		t.Errorf("got %v, want %q after 2s", f, simgo.KindLoop)
	}
}
