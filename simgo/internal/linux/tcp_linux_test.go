//go:build amd64 || arm64

package linux_test

import (
	"context"
	"errors"
	"io"
	"net"
	"os"
	"syscall"
	"testing"
	"time"
)

const soReusePort, tcpUserTimeout = 15, 18

// setting returns a Control function that sets an option.
func setting(level, name, value int) func(_, _ string, c syscall.RawConn) error {
	return func(_, _ string, c syscall.RawConn) error {
		return c.Control(func(fd uintptr) { check(syscall.SetsockoptInt(int(fd), level, name, value)) })
	}
}

// errnoOf returns the system's error within err, or err.
func errnoOf(err error) error {
	if errno, ok := errors.AsType[syscall.Errno](err); ok {
		return errno
	}
	return err
}

// The last reply of a server that closes with unread input arrives, although links reorder.
func TestReplyBeforeReset(t *testing.T) {
	simulated(t)
	const replies, size = 100, 5000
	simulate(t, 1, func(w *world) {
		w.node("server", func() {
			for l := must(net.Listen("tcp", ":80")); ; {
				c := must(l.Accept())
				time.Sleep(20 * time.Millisecond)
				must(c.Write(make([]byte, size)))
				check(c.Close())
			}
		})
		w.node("client", func() {
			whole := 0
			for range replies {
				c := must(net.Dial("tcp", "server:80"))
				must(c.Write([]byte("unread")))
				if reply, err := io.ReadAll(c); len(reply) == size && errors.Is(err, syscall.ECONNRESET) {
					whole++
				}
			}
			w.say(whole)
		})
	}).expect("100")
}

// A client without a deadline waits for a dead machine as long as it would on Linux.
func TestTimeouts(t *testing.T) {
	simulated(t)
	for _, c := range []struct {
		name   string
		dialer net.Dialer
		redial bool
		want   time.Duration
	}{
		{"data", net.Dialer{}, false, 924 * time.Second},
		{"dial", net.Dialer{}, true, 127 * time.Second},
		{"user timeout", net.Dialer{Control: setting(syscall.IPPROTO_TCP, tcpUserTimeout, 10_000)}, false, 10 * time.Second},
	} {
		var took time.Duration
		simulate(t, 1, func(w *world) {
			server := w.node("server", func() {
				must(net.Listen("tcp", ":80"))
				select {}
			})
			w.sim.After(time.Second, server.PowerLoss)
			w.node("client", func() {
				conn := must(c.dialer.Dial("tcp", "server:80"))
				time.Sleep(2 * time.Second)
				defer func(start time.Time) { took = time.Since(start) }(time.Now())
				if c.redial {
					w.say(errnoOf(errorOf(c.dialer.Dial("tcp", "server:80"))))
					return
				}
				must(conn.Write([]byte("x")))
				w.say(errnoOf(errorOf(conn.Read(make([]byte, 1)))))
			})
		}).expect("connection timed out")
		if took < c.want || took > c.want+4*time.Second {
			t.Errorf("%s: the client gives up after %v, want %v", c.name, took, c.want)
		}
	}
}

// The kernel of a paused process accepts connections and data, and the process gets them later.
func TestPausedProcess(t *testing.T) {
	simulated(t)
	simulate(t, 1, func(w *world) {
		server := w.node("server", func() {
			c := must(must(net.Listen("tcp", ":80")).Accept())
			must(io.CopyN(c, c, 1))
			check(c.Close())
		})
		w.sim.After(time.Second, server.Pause)
		w.sim.After(10*time.Minute, server.Resume)
		w.node("client", func() {
			time.Sleep(2 * time.Second)
			start, c := time.Now(), must(net.DialTimeout("tcp", "server:80", time.Second))
			must(c.Write([]byte("x")))
			w.say(string(must(io.ReadAll(c))), time.Since(start).Round(time.Minute))
		})
	}).expect("x 10m0s")
}

// Listeners that share a port share its connections, and each holds as many as its backlog says.
func TestListeners(t *testing.T) {
	simulated(t)
	simulate(t, 1, func(w *world) {
		w.node("n1", func() {
			var accepted [2]int
			config := net.ListenConfig{Control: setting(syscall.SOL_SOCKET, soReusePort, 1)}
			for i := range accepted {
				l := must(config.Listen(context.Background(), "tcp", "127.0.0.2:80"))
				go func() {
					for ; errorOf(l.Accept()) == nil; accepted[i]++ {
					}
				}()
			}
			for range 50 {
				must(net.Dial("tcp", "127.0.0.2:80"))
			}
			time.Sleep(time.Second)
			w.say(accepted[0] > 0, accepted[1] > 0, accepted[0]+accepted[1], errnoOf(errorOf(net.Dial("tcp", "127.0.0.1:80"))))

			fd, waiting := must(syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM, 0)), 0
			check(errors.Join(syscall.Bind(fd, &syscall.SockaddrInet4{Port: 81}), syscall.Listen(fd, 30)))
			for ; errorOf(net.DialTimeout("tcp", "127.0.0.1:81", time.Second)) == nil; time.Sleep(time.Millisecond) {
				waiting++
			}
			w.say(waiting)
		})
	}).expect("true true 50 connection refused", "31")
}

// Two processes that write before they read are stuck once their buffers are full.
func TestBufferSizes(t *testing.T) {
	simulated(t)
	for size, want := range map[int]string{4096: "16384 true", 1 << 20: "500000 false"} {
		simulate(t, 1, func(w *world) {
			w.node("server", func() {
				must((&net.ListenConfig{Control: setting(syscall.SOL_SOCKET, syscall.SO_RCVBUF, size)}).Listen(context.Background(), "tcp", ":80"))
				select {}
			})
			w.node("client", func() {
				c := must((&net.Dialer{Control: setting(syscall.SOL_SOCKET, syscall.SO_SNDBUF, size)}).Dial("tcp", "server:80"))
				check(c.SetDeadline(time.Now().Add(time.Minute)))
				n, err := c.Write(make([]byte, 500_000))
				w.say(n, errors.Is(err, os.ErrDeadlineExceeded))
			})
		}).expect(want)
	}
}

func TestUnixDatagramSenderWakes(t *testing.T) {
	simulated(t)
	simulate(t, 1, func(w *world) {
		w.node("n1", func() {
			server := must(net.ListenUnixgram("unixgram", &net.UnixAddr{Name: "/run/log"}))
			time.AfterFunc(time.Second, func() { must(io.Copy(io.Discard, server)) })
			start, c := time.Now(), must(net.Dial("unixgram", "/var/run/log"))
			for range 100 {
				must(c.Write(make([]byte, 8192)))
			}
			w.say(time.Since(start).Round(time.Second))
		})
	}).expect("1s")
}

// A process that exits closes its sockets, also one that a blocking call still uses.
func TestExitClosesSockets(t *testing.T) {
	simulated(t)
	simulate(t, 1, func(w *world) {
		w.node("server", func() {
			fd := must(must(must(net.Listen("tcp", ":80")).Accept()).(*net.TCPConn).File()).Fd()
			go func() { must(syscall.Read(int(fd), make([]byte, 1))) }()
			time.Sleep(time.Second)
		})
		w.node("client", func() { w.say(errorOf(must(net.Dial("tcp", "server:80")).Read(make([]byte, 1)))) })
	}).expect("EOF")
}
