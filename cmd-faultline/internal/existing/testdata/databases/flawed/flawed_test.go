// Package flawed has failures that the use of a server must not hide.
package flawed

import (
	"bufio"
	"fmt"
	"net"
	"os"
	"os/exec"
	"runtime"
	"sync/atomic"
	"testing"
	"time"
)

func increment(t *testing.T) string { return send(t, "*2\r\n$4\r\nINCR\r\n$1\r\nn\r\n") }

func send(t *testing.T, command string) string {
	conn, err := net.Dial("tcp", os.Getenv("ADDRESS"))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	fmt.Fprint(conn, command)
	reply, _ := bufio.NewReader(conn).ReadString('\r')
	return reply
}

func TestWrongAndPartlySimulated(t *testing.T) {
	runtime.ReadMemStats(new(runtime.MemStats))
	if reply := increment(t); reply != ":2\r" {
		t.Errorf("the reply is %q", reply)
	}
}

func TestShortSleep(t *testing.T) {
	increment(t)
	var done atomic.Bool
	go func() { done.Store(true) }()
	time.Sleep(10 * time.Millisecond)
	if !done.Load() {
		t.Error("the work is not done")
	}
}

func TestWrongBeforeFence(t *testing.T) {
	testing.AllocsPerRun(1, func() {})
	t.Run("wrong", func(t *testing.T) { t.Error("it fails on the real machine") })
	increment(t)
}

func TestWrongAfterRefusedCall(t *testing.T) {
	_ = exec.Command("/bin/true").Run()
	t.Errorf("the reply is %q", increment(t))
}

func TestWrongBeforeRefusal(t *testing.T) {
	t.Errorf("the reply is %q", increment(t))
	testing.AllocsPerRun(1, func() {})
}

func TestLackingOption(t *testing.T) {
	if reply := send(t, "*2\r\n$7\r\nFLUSHDB\r\n$4\r\nSYNC\r\n"); reply != "+OK\r" {
		t.Error("the cache is not empty")
	}
}
