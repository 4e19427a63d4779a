//go:build linux && (amd64 || arm64)

package gonet_test

import (
	"crypto/tls"
	"errors"
	"io"
	"net"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/simgo"
)

// deadlock runs a program on n1 and a server on n2 that accepts connections and says nothing. It
// returns what the simulator finds after a minute.
func deadlock(t *testing.T, main func(w *world)) error {
	w := newWorld(t, 1)
	w.node("n1", func() {
		main(w)
		forever()
	})
	w.node("n2", func() { serve(w, ":80", func(net.Conn) { forever() }) })
	var found error
	w.setup = append(w.setup, func(rt *simgo.Runtime) {
		w.sim.After(time.Minute, func() {
			found = rt.Deadlock(w.sim.Now())
			rt.Inspect(w.sim.Now())
			for _, warning := range rt.Warnings() {
				found = errors.Join(found, errors.New(warning.Text))
			}
		})
	})
	w.run(time.Minute + time.Second)
	w.expect()
	return found
}

// dial returns a connection to n2.
func dial(w *world) net.Conn {
	c, err := net.Dial("tcp", "n2:80")
	if err != nil {
		w.say("%v", err)
	}
	return c
}

// twice calls f in two goroutines, one after the other.
func twice(f func()) {
	for range 2 {
		go f()
		time.Sleep(time.Millisecond)
	}
}

// TestTurnsAtConnection lets goroutines wait for others that use the same connection. That is no
// deadlock: the peer can go on at any time.
func TestTurnsAtConnection(t *testing.T) {
	simulated(t)
	for name, main := range map[string]func(w *world){
		"read":  func(w *world) { c := dial(w); twice(func() { _, _ = c.Read(make([]byte, 1)) }) },
		"write": func(w *world) { c := dial(w); twice(func() { _, _ = c.Write(make([]byte, 64<<20)) }) },
		"accept": func(w *world) {
			l, err := net.Listen("tcp", ":81")
			if err != nil {
				w.say("%v", err)
				return
			}
			twice(func() { _, _ = l.Accept() })
		},
		"read over TLS": func(w *world) {
			c := tls.Client(dial(w), &tls.Config{ServerName: "n2"})
			twice(func() { _, _ = c.Read(make([]byte, 1)) })
		},
	} {
		t.Run(name, func(t *testing.T) {
			if err := deadlock(t, main); err != nil {
				t.Error(err)
			}
		})
	}
}

// TestCloseDuringRead closes a connection that several goroutines read from: all of them return.
func TestCloseDuringRead(t *testing.T) {
	simulated(t)
	err := deadlock(t, func(w *world) {
		c := dial(w)
		var readers sync.WaitGroup
		for range 3 {
			readers.Go(func() {
				if _, err := c.Read(make([]byte, 1)); err == nil || !strings.Contains(err.Error(), net.ErrClosed.Error()) {
					w.say("read: %v", err)
				}
			})
		}
		time.Sleep(time.Millisecond)
		if err := c.Close(); err != nil {
			w.say("close: %v", err)
		}
		readers.Wait()
	})
	if err != nil {
		t.Error(err)
	}
}

// TestDeadlockAcrossNodes lets a node hold a lock while it waits for another one, whose answer
// needs the same lock. A message could still come, so that is a warning.
func TestDeadlockAcrossNodes(t *testing.T) {
	simulated(t)
	var mu sync.Mutex
	err := deadlock(t, func(w *world) {
		go serve(w, ":81", func(c net.Conn) {
			mu.Lock() // the answer to the question below needs it
			defer mu.Unlock()
			_, _ = io.WriteString(c, "answer")
		})
		mu.Lock()
		defer mu.Unlock()
		question, err := net.Dial("tcp", "n1:81")
		if err != nil {
			w.say("%v", err)
			return
		}
		_, _ = question.Read(make([]byte, 1))
	})
	if err == nil {
		t.Fatal("not found")
	}
	for _, want := range []string{"likely deadlock", "has waited at turns_test.go:", "its holder waits at turns_test.go:"} {
		if !strings.Contains(err.Error(), want) {
			t.Errorf("it does not say %q:\n%v", want, err)
		}
	}
}
