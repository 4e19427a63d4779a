// Package cache has two races on Redis, each with its remedy.
package cache

import (
	"bufio"
	"fmt"
	"net"
	"reflect"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/yuin/gopher-lua/pm"
)

// dial returns a function that sends a command, and returns a reply of one value.
func dial(t *testing.T) func(command ...string) string {
	conn, err := net.Dial("tcp", "cache:6380")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close() })
	replies := bufio.NewScanner(conn)
	return func(command ...string) string {
		text := fmt.Sprintf("*%d\r\n", len(command))
		for _, word := range command {
			text += fmt.Sprintf("$%d\r\n%s\r\n", len(word), word)
		}
		fmt.Fprint(conn, text)
		if replies.Scan(); replies.Text() == "$-1" {
			return ""
		}
		if strings.HasPrefix(replies.Text(), "$") && replies.Scan() {
			return replies.Text()
		}
		return replies.Text()[1:]
	}
}

type client = func(command ...string) string

func twice(t *testing.T, f func(client)) {
	var wg sync.WaitGroup
	for _, do := range []client{dial(t), dial(t)} {
		wg.Go(func() { f(do) })
	}
	wg.Wait()
}

func TestAppend(t *testing.T) {
	check := func(name string, add func(client)) {
		t.Run(name, func(t *testing.T) {
			if twice(t, add); dial(t)("GET", "log") != "xx" {
				t.Error("an entry is lost")
			}
		})
	}
	check("broken", func(do client) { do("SET", "log", do("GET", "log")+"x") })
	check("fixed", func(do client) { do("EVAL", "return redis.call('APPEND', KEYS[1], 'x')", "1", "log") })
}

func TestLock(t *testing.T) {
	check := func(name string, lock func(client) bool) {
		t.Run(name, func(t *testing.T) {
			var owners atomic.Int64
			twice(t, func(do client) {
				if lock(do) {
					owners.Add(1)
				}
			})
			if owners.Load() != 1 {
				t.Errorf("the lock has %d owners", owners.Load())
			}
		})
	}
	check("broken", func(do client) bool { return do("EXISTS", "lock") == "0" && do("SET", "lock", "me") == "OK" })
	check("fixed", func(do client) bool { return do("SET", "lock", "me", "NX") == "OK" })
}

// Redis runs the commands in the order of their arrival, so only a hold lets a later command overtake a pipeline.
func TestPipelineWithoutWaiting(t *testing.T) {
	do := dial(t)
	conn, err := net.Dial("tcp", "cache:6380")
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	fmt.Fprint(conn, strings.Repeat("*2\r\n$4\r\nINCR\r\n$1\r\nn\r\n", 3))
	time.Sleep(time.Microsecond)
	if n := do("GET", "n"); n != "3" {
		t.Errorf("%s commands have run", n)
	}
}

// Six commands have 20 orders. If they only read, all orders are alike.
func TestWrites(t *testing.T) {
	twice(t, func(do client) { do("INCR", "a"); do("INCR", "b"); do("INCR", "c") })
}
func TestReads(t *testing.T) {
	twice(t, func(do client) { do("GET", "a"); do("GET", "b"); do("GET", "c") })
}

// The stand-in needs a newer version of this module.
func TestVersionsStay(t *testing.T) {
	function := runtime.FuncForPC(reflect.ValueOf(pm.Find).Pointer())
	if file, _ := function.FileLine(function.Entry()); !strings.Contains(file, "gopher-lua@v1.1.0") {
		t.Errorf("the test is built with %s", file)
	}
}
