package faultline_test

import (
	"io"
	"net"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
)

// TestLongHangHitsAConnectionOfTheStartUp has a fault that is drawn when its connection is already open. A recorded run watches
// every connection, so the two runs of a seed would differ if the first one missed it.
func TestLongHangHitsAConnectionOfTheStartUp(t *testing.T) {
	if testing.Short() {
		t.Skip("builds a test binary with the simulated runtime")
	}
	faultline.ContinueSimulated(t)
	var slowest time.Duration
	out, err := faultline.Once(faultline.Options{Duration: 10 * time.Second, QuietFor: time.Second}, 1, func(w *faultline.World) {
		w.GoServer("echo", func(*faultline.Node) {
			if listener, err := net.Listen("tcp", ":80"); err == nil {
				conn, _ := listener.Accept()
				_, _ = io.Copy(conn, conn)
			}
		})
		w.GoServer("caller", func(*faultline.Node) {
			time.Sleep(100 * time.Millisecond)
			for conn, err := net.Dial("tcp", "echo:80"); err == nil; time.Sleep(100 * time.Millisecond) {
				began := time.Now()
				_, _ = conn.Write([]byte("?"))
				_, err = conn.Read(make([]byte, 1))
				slowest = max(slowest, time.Since(began))
			}
		})
		w.Ready(func(string) error {
			time.Sleep(time.Second)
			return nil
		})
		hangs := fault.LongOutages().Only(fault.HoldCall)
		hangs[0].Weight = 100
		w.Faults(hangs)
	})
	if err != nil || out.Failure != nil || slowest < time.Minute {
		t.Errorf("the run ends with %v, %v, and its slowest request has taken %v; want a minute", out.Failure, err, slowest)
	}
}
