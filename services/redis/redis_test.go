package redis_test

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/services/redis"
)

// A script has these lines:
//
//	[TIMES] CONNECTION COMMAND [=> START OF THE REPLY]
//	sleep    waits for half a second
//	crash    kills the server, and waits until it is back
type server struct {
	dial  func() (net.Conn, error)
	crash func()
}

func (s server) run(script string) error {
	conns := map[string]*bufio.ReadWriter{}
	for line := range strings.Lines(script) {
		command, want, _ := strings.Cut(strings.TrimSpace(line), " => ")
		words := strings.Fields(strings.ReplaceAll(command, "MEBIBYTE", strings.Repeat("x", 1<<20)))
		switch {
		case len(words) == 0 || words[0] == "#":
			continue
		case command == "sleep":
			time.Sleep(500 * time.Millisecond)
			continue
		case command == "crash":
			s.crash()
			clear(conns)
			continue
		}
		times, err := strconv.Atoi(words[0])
		if err == nil {
			words = words[1:]
		}
		if conns[words[0]] == nil {
			conn, err := s.dial()
			if err != nil {
				return err
			}
			defer func() { _ = conn.Close() }()
			conns[words[0]] = bufio.NewReadWriter(bufio.NewReader(conn), bufio.NewWriter(conn))
		}
		for range max(times, 1) {
			if got, err := ask(conns[words[0]], words[1:], want != ""); err != nil || !strings.HasPrefix(got, want) {
				return fmt.Errorf("%s: got %s, %w, want %s", command, got, err, want)
			}
		}
	}
	return nil
}

func ask(conn *bufio.ReadWriter, words []string, wait bool) (string, error) {
	_, _ = fmt.Fprintf(conn, "*%d\r\n", len(words))
	for _, word := range words {
		_, _ = fmt.Fprintf(conn, "$%d\r\n%s\r\n", len(word), word)
	}
	if err := conn.Flush(); err != nil || !wait {
		return "", err
	}
	return readReply(conn.Reader)
}

func readReply(r *bufio.Reader) (string, error) {
	line, err := r.ReadString('\n')
	if err != nil {
		return "", err
	}
	line = strings.TrimSpace(line)
	switch n, _ := strconv.Atoi(line[1:]); {
	case line[0] != '$' && line[0] != '*':
		return line, nil
	case n < 0:
		return "nil", nil
	case line[0] == '$':
		text := make([]byte, n+2)
		_, err := io.ReadFull(r, text)
		return string(text[:n]), err
	default:
		items := make([]string, n)
		for i := 0; i < n && err == nil; i++ {
			items[i], err = readReply(r)
		}
		return fmt.Sprint(items), err
	}
}

// simulate runs a script against the stand-in. The script's crash is a fault of that kind.
func simulate(t *testing.T, opt redis.Options, kind fault.Kind, script string, others ...fault.Fault) {
	t.Helper()
	faultline.Run(t, faultline.Options{Seeds: 2, Duration: time.Minute}, func(w *faultline.World) {
		redis.Add(w, "cache", opt)
		w.Script(fault.Fault{Kind: kind, When: fault.Trigger{Point: "crash"}, For: time.Second, Target: fault.Target{Nodes: []string{"cache"}}})
		for _, f := range others {
			f.Target.Nodes = []string{"cache"}
			w.Script(f)
		}
		result := errors.New("the script has not ended")
		var client *faultline.Node
		client = w.GoClient("client", func(*faultline.Client) {
			time.Sleep(time.Second)
			result = server{
				dial:  func() (net.Conn, error) { return net.Dial("tcp", "cache:6379") },
				crash: func() { client.Point("crash"); time.Sleep(3 * time.Second) },
			}.run(script)
		})
		w.Final("the replies are right", func() error { return result })
	})
}

// forScripts runs the scripts that the stand-in and Redis must both pass.
func forScripts(t *testing.T, run func(t *testing.T, persistent bool, script string)) {
	t.Helper()
	for _, name := range []string{"cache", "persistent"} {
		script, err := os.ReadFile(filepath.Join("testdata", name+".txt"))
		if err != nil {
			t.Fatal(err)
		}
		t.Run(name, func(t *testing.T) { run(t, name == "persistent", string(script)) })
	}
}

func TestScripts(t *testing.T) {
	faultline.ContinueSimulated(t)
	forScripts(t, func(t *testing.T, persistent bool, script string) {
		t.Helper()
		simulate(t, redis.Options{Persistent: persistent}, fault.Kill, script)
	})
}

func TestScriptsOnRealRedis(t *testing.T) {
	if !strings.Contains(os.Getenv("INSTALLED"), "redis") {
		t.Skip("set INSTALLED=redis to start redis-server")
	}
	forScripts(t, func(t *testing.T, persistent bool, script string) {
		t.Helper()
		dir := t.TempDir()
		dial := func() (net.Conn, error) { return net.Dial("unix", filepath.Join(dir, "s")) }
		var process *exec.Cmd
		start := func() {
			process = exec.Command("redis-server", "--port", "0", "--unixsocket", "s", "--save", "", "--appendfsync", "always",
				"--appendonly", map[bool]string{false: "no", true: "yes"}[persistent])
			if process.Dir = dir; process.Start() != nil {
				t.Fatal("redis-server does not start")
			}
			for deadline := time.Now().Add(time.Minute); (server{dial: dial}).run("a PING => +PONG") != nil && time.Now().Before(deadline); {
				time.Sleep(10 * time.Millisecond)
			}
		}
		kill := func() { _ = errors.Join(process.Process.Kill(), process.Wait()) }
		start()
		defer kill()
		if err := (server{dial, func() { kill(); time.Sleep(time.Second); start() }}).run(script); err != nil {
			t.Error(err)
		}
	})
}

func TestCrashes(t *testing.T) {
	faultline.ContinueSimulated(t)
	const old = "a SET old v => +OK\na RPUSH l x => :1\nsleep\nsleep\nsleep\na SET lock a NX => +OK\na RPUSH l y => :2\n"
	failover := redis.Options{ReplicationLag: time.Second}
	everySecond := redis.Options{SyncEvery: time.Second}
	for _, c := range []struct {
		name   string
		opt    redis.Options
		kind   fault.Kind
		script string
	}{
		{"a failover loses the latest writes", failover, fault.Kill, old + "crash\nb GET old => v\nb LLEN l => :1\nb SET lock b NX => +OK"},
		{"WAIT keeps them", failover, fault.Kill, old + "a WAIT 1 100 => :1\ncrash\nb GET lock => a"},
		{"time keeps them", failover, fault.PowerLoss, old + "sleep\nsleep\ncrash\nb GET lock => a"},
		{"password", redis.Options{ReplicationLag: time.Second, Password: "p"}, fault.Kill, "a AUTH p => +OK\n" + old + "crash\nb GET old => -NOAUTH"},
		{"a power loss undoes what is not synced", everySecond, fault.PowerLoss, old + "crash\nb GET old => v\nb GET lock => nil"},
		{"a power loss keeps what is synced", everySecond, fault.PowerLoss, old + "sleep\nsleep\ncrash\nb GET lock => a"},
		{"a kill keeps what is not synced", everySecond, fault.Kill, old + "crash\nb GET lock => a"},
		{"a wiped disk is empty", redis.Options{Persistent: true}, fault.WipeDisk, old + "crash\nb DBSIZE => :0"},
	} {
		t.Run(c.name, func(t *testing.T) { simulate(t, c.opt, c.kind, c.script) })
	}
}

// The script begins at 1s.
func TestClockOffset(t *testing.T) {
	faultline.ContinueSimulated(t)
	const script = "a SET lock a PX 1300 => +OK\nsleep\na GET lock => a\nsleep\na GET lock => a\nsleep\na GET lock => nil"
	back := fault.Fault{Kind: fault.ClockOffset, At: 1400 * time.Millisecond, For: 300 * time.Millisecond, Amount: -5 * time.Second}
	simulate(t, redis.Options{Persistent: true}, fault.Kill, script, back)
}

// The server does not start while its syncs fail, and starts afterward.
func TestFailingDisk(t *testing.T) {
	faultline.Run(t, faultline.Options{Seeds: 2}, func(w *faultline.World) {
		redis.Add(w, "cache", redis.Options{Persistent: true})
		w.Script(fault.Fault{Kind: fault.SyncFail, For: 500 * time.Millisecond, Target: fault.Target{Nodes: []string{"cache"}}})
		var during, after error
		w.GoClient("client", func(*faultline.Client) {
			s := server{dial: func() (net.Conn, error) { return net.Dial("tcp", "cache:6379") }}
			after = errors.New("the client has not ended")
			time.Sleep(300 * time.Millisecond)
			during = s.run("a PING => +PONG")
			after = s.run("sleep\na PING => +PONG")
		})
		w.Final("it starts when the fault is over", func() error {
			if !errors.Is(during, syscall.ECONNREFUSED) {
				return fmt.Errorf("during the fault the connection is not refused: %w", during)
			}
			return after
		})
	})
}

func TestLostKeysAreNamed(t *testing.T) {
	faultline.ContinueSimulated(t)
	const script = "a SET old v => +OK\na SET kept v => +OK\nsleep\nsleep\nsleep\na SET old w => +OK\na RPUSH tasks t => :1"
	for want, opt := range map[string]redis.Options{
		"cache loses the keys kept, old, tasks":                    {},
		"cache loses the key tasks, and the latest changes to old": {ReplicationLag: time.Second},
		"kill on cache for 1s 3.000s":                              {Persistent: true},
	} {
		out, err := faultline.Record(faultline.Options{Duration: 5 * time.Second}, 1, func(w *faultline.World) {
			redis.Add(w, "cache", opt)
			w.Script(fault.Fault{Kind: fault.Kill, At: 2 * time.Second, For: time.Second, Target: fault.Target{Nodes: []string{"cache"}}})
			w.GoClient("client", func(*faultline.Client) {
				time.Sleep(100 * time.Millisecond)
				if err := (server{dial: func() (net.Conn, error) { return net.Dial("tcp", "cache:6379") }}).run(script); err != nil {
					w.Fail("the replies are right", "%v", err)
				}
			})
		})
		if err != nil || out.Failure != nil {
			t.Fatal(err, out.Failure)
		}
		lines, err := out.Story()
		if story := strings.Join(strings.Fields(strings.Join(lines, " ")), " "); err != nil || !strings.Contains(story, want) {
			t.Errorf("the story lacks %q (%v):\n%s", want, err, story)
		}
	}
}

func TestIgnoredFaultIsNamed(t *testing.T) {
	out, err := exec.Command(os.Args[0], "-test.v", "-test.run=TestFailingDisk").CombinedOutput()
	if !strings.Contains(string(out), "not simulated: the effect of sync-fail on the data of cache") && !strings.Contains(string(out), "--- SKIP") {
		t.Errorf("%v:\n%s", err, out)
	}
}

func TestStartIsReusedUnlessItStoresAKey(t *testing.T) {
	faultline.ContinueSimulated(t)
	for command, want := range map[string]bool{
		"PING":                             true,
		"SET k v":                          false,
		"EVAL redis.call('GET','k') 0":     true,
		"EVAL redis.call('SET','k','v') 0": false,
	} {
		request := fmt.Sprintf("*%d\r\n", len(strings.Fields(command)))
		for word := range strings.FieldsSeq(command) {
			request += fmt.Sprintf("$%d\r\n%s\r\n", len(word), word)
		}
		isReused := !want
		out, err := faultline.Once(faultline.Options{Duration: time.Second, ColdStarts: -1}, 1, func(w *faultline.World) {
			redis.Add(w, "cache", redis.Options{})
			w.Command("app", "./testdata/starter", request).Ready(func(string) error { return nil })
			w.GoClient("client", func(*faultline.Client) { isReused = faultline.Listens(2)("app") == nil })
		})
		if err != nil || out.Failure != nil || isReused != want {
			t.Errorf("%s: reused is %t; %v, %v", command, isReused, err, out.Failure)
		}
	}
}
