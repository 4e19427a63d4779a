// Package standby has a bug that only a failover shows. The tests of faultline sweep look for it.
package standby

import (
	"errors"
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/kernel"
)

// patience is how long the standby waits for its primary. No random fault lasts that long.
const patience = 8 * time.Second

// server is the primary or its standby. A primary never steps down, which is the bug.
type server struct {
	kernel.Idle
	node      *faultline.Node
	isPrimary bool
	heard     kernel.Time
}

func (s *server) Start() { s.node.NewTimer().Reset(time.Second) }

func (s *server) Receive(string, any) { s.heard = s.node.Sim().Now() }

func (s *server) Timer(t *kernel.Timer) {
	t.Reset(time.Second)
	if s.node.Name() == "n1" {
		s.node.Send("n2", "heartbeat")
	} else if s.node.Sim().Now().Sub(s.heard) > patience {
		s.isPrimary = true
	}
}

func TestStandby(t *testing.T) {
	holdWorker()
	faultline.Run(t, faultline.Options{Duration: 30 * time.Second, QuietFor: 5 * time.Second}, func(w *faultline.World) {
		var servers []*server
		w.Servers(2, func(n *faultline.Node) kernel.Handler {
			servers = append(servers, &server{node: n, isPrimary: n.Name() == "n1"})
			return servers[len(servers)-1]
		})
		w.Final("one primary", func() error {
			if servers[0].isPrimary && servers[1].isPrimary {
				return errors.New("both servers are primary")
			}
			return nil
		})
		w.Faults(fault.Default().Only(fault.Pause).Rarer(10))
	})
}

// holdWorker keeps the first process that begins the second batch waiting until its worker has ended. It tells the ID of
// that worker in the target of the link STANDBY_HELD.
func holdWorker() {
	worker, link := os.Getppid(), os.Getenv("STANDBY_HELD")
	if link == "" || os.Getenv("FAULTLINE_BATCH") != "1" || os.Symlink(fmt.Sprint(worker), link) != nil {
		return
	}
	for os.Getppid() == worker {
		time.Sleep(10 * time.Millisecond)
	}
	os.Exit(1)
}
