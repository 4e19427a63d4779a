package faultline

import (
	"encoding/binary"
	"slices"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simdisk"
)

// acknowledging stores one number after another on a server. If early is set, the server
// acknowledges a number before it stores it.
func acknowledging(early bool) func(w *World) {
	return func(w *World) {
		acknowledged := put(0)
		w.Servers(1, Main(func(n *Node, p *kernel.Proc) {
			disk := n.Disk().In(p)
			stored := put(0)
			if data, err := disk.ReadFile("number"); err == nil {
				stored = put(binary.BigEndian.Uint64(data))
			}
			if stored < acknowledged {
				w.Fail("acknowledged numbers survive", "%d was acknowledged, and %d is stored", acknowledged, stored)
			}
			for {
				from, msg := p.Recv()
				if early {
					n.Send(from, msg)
				}
				stored = max(stored, msg.(put))
				if err := replaceNumber(disk, stored); err != nil {
					panic(err)
				}
				if !early {
					n.Send(from, msg)
				}
			}
		}))
		w.Client("c1", func(c *Client) {
			for n := range c.Operations() {
				c.Send("n1", put(n))
				if _, msg, ok := c.RecvTimeout(time.Second); ok {
					acknowledged = max(acknowledged, msg.(put))
				}
				c.Sleep(50 * time.Millisecond)
			}
		})
		w.Faults(fault.Rules{fault.CrashAfterSend()})
	}
}

// replaceNumber replaces the file "number" in one step.
func replaceNumber(disk *simdisk.Volume, number put) error {
	if err := store(disk, binary.BigEndian.AppendUint64(nil, uint64(number))); err != nil {
		return err
	}
	if err := disk.Rename("cell", "number"); err != nil {
		return err
	}
	return disk.SyncDir(".")
}

// TestCrashAfterSend finds an early acknowledgement in every run in which the rule fires.
func TestCrashAfterSend(t *testing.T) {
	crashed := 0
	for seed := range uint64(20) {
		for _, early := range []bool{false, true} {
			out, err := Record(Options{Duration: 20 * time.Second}, seed+1, acknowledging(early))
			if err != nil {
				t.Fatal(err)
			}
			fired := slices.ContainsFunc(out.Schedule.Faults, func(f fault.Fault) bool { return f.Outcome == fault.Fired })
			if fired {
				crashed++
			}
			if fails := out.Failure != nil; fails != (early && fired) {
				t.Errorf("seed %d, early %t, rule fired %t: the failure is %v", seed+1, early, fired, out.Failure)
			}
		}
	}
	if crashed < 10 {
		t.Errorf("the rule fires in %d of 40 runs", crashed)
	}
}
