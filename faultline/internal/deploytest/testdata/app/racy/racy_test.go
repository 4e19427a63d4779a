package racy

import (
	"fmt"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
)

type counter struct{ n int }

func (c *counter) add()      { c.n++ }
func (c *counter) read() int { return c.n }

// The server reads a counter without a lock, but only after a restart.
func TestRace(t *testing.T) {
	faultline.Run(t, faultline.Options{Seeds: 2}, func(w *faultline.World) {
		w.GoServer("n1", func(n *faultline.Node) {
			var c counter
			go c.add()
			time.Sleep(10 * time.Millisecond)
			if n.Boot() > 1 {
				fmt.Println("counted", c.read())
			}
			select {}
		})
		w.Faults(fault.Rules{{Kind: fault.Kill, Every: 200 * time.Millisecond, For: fault.Span{Min: time.Millisecond, Max: 20 * time.Millisecond}, Target: fault.Target{Group: "servers"}}})
	})
}
