package habits

import (
	"math/rand/v2"
	"net"
	"net/http/httptest"
	"testing"
	"time"
)

func TestReadsWithOneCall(t *testing.T) {
	l, _ := net.Listen("tcp", "127.0.0.1:0")
	client, _ := net.Dial("tcp", l.Addr().String())
	server, _ := l.Accept()
	message := make([]byte, 4000)
	client.Write(message)
	if n, _ := server.Read(message); n != len(message) {
		t.Error("the message is cut after", n)
	}
}

func TestLogsLate(t *testing.T) {
	done := make(chan struct{})
	go func() {
		close(done)
		t.Log("done")
	}()
	<-done
}

func TestCodeLogsLate(t *testing.T) { work(t.Log) }

// The default schedule passes one of these two tests.
func TestBlocksOnHeads(t *testing.T) { blockOn(0) }
func TestBlocksOnTails(t *testing.T) { blockOn(1) }

func blockOn(side int) {
	if rand.N(2) == side {
		<-make(chan int)
	}
}

func TestReportInColor(t *testing.T) { t.Error("\x1b[1;33mthe sum\x1b[0m is wrong") }

func TestReportOfAHang(t *testing.T) {
	go func() {
		for range time.Tick(time.Second) {
		}
	}()
	conn, _ := net.Dial("tcp", httptest.NewServer(nil).Listener.Addr().String())
	awaitGreeting(conn)
}

func awaitGreeting(conn net.Conn) { conn.Read(make([]byte, 1)) }

// The select has a choice only after a stall that outlasts many dials.
func TestSelectAfterIO(t *testing.T) {
	l, _ := net.Listen("tcp", "127.0.0.1:0")
	ready, closed := make(chan int), make(chan int)
	close(ready)
	go func() {
		for range 24 {
			net.Dial("tcp", l.Addr().String())
		}
		close(closed)
	}()
	select {
	case <-closed:
		t.Error("the result is dropped")
	case <-ready:
	}
	<-closed
}

func TestReportOfATie(t *testing.T) {
	fired := make(chan int, 3)
	time.AfterFunc(time.Second, func() { fired <- 1 })
	time.AfterFunc(time.Second, func() { fired <- 2 })
	time.AfterFunc(time.Second, func() { fired <- 3 })
	if <-fired == 2 && <-fired == 1 {
		t.Error("the timers are out of order")
	}
}
