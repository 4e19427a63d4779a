package clients

import (
	"fmt"
	"io"
	"log"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/kernel"
)

// The names of the checks.
const (
	returns = "calls and Close return"
	works   = "calls succeed when the faults are over"
	own     = "answers belong to their calls"
)

// Liveness is how soon calls must succeed after the faults end. It is a little longer than
// the time that one call may take, so that a hanging call is reported as a hang.
const Liveness = patience + 2*time.Second

// patience is how long a call may take without faults. gRPC takes eleven seconds to notice that
// a server is gone.
const patience = 15 * time.Second

func options() faultline.Options {
	return faultline.Options{Duration: 37 * time.Second, QuietFor: Liveness + time.Second, Seeds: 3}
}

// Test runs programs that use a library under random faults, once for each seed. draw picks
// the library's options. The test fails if a call or Close never returns, a call gets another
// call's response, or calls keep failing after the faults end.
func Test(t *testing.T, draw func(w *faultline.World) Library) {
	t.Helper()
	faultline.Run(t, options(), func(w *faultline.World) {
		l := draw(w)
		Setup(w, l)
		if l.Serve != nil { // without servers, only the order of the goroutines is random
			w.Faults(Faults())
		}
	})
}

// Faults returns the default faults, the connection faults, and the permanent loss of a
// server. After such a loss, a client has to find the remaining servers.
func Faults() fault.Rules {
	return append(append(fault.Default().Unthinned(), fault.Streams()...),
		fault.Rule{Kind: fault.LoseNode, Weight: 40, Every: 15 * time.Second, Target: fault.Target{Group: "servers"}})
}

// Setup adds three servers, two programs that use the library, and the checks of its contract.
// The quiet phase must be longer than [Liveness].
func Setup(w *faultline.World, l Library) {
	u := usage{
		Calls:   w.Draw("calls at the same time", 1, 10),
		Size:    []int{10, 1 << 10, 1 << 17}[w.Draw("size of a call", 0, 2)],
		Timeout: time.Duration(w.Draw("time limit of a call in ms", 100, 1000)) * time.Millisecond,
		Rounds:  w.Draw("replace clients", 0, 1) * max(2, w.Draw("rounds of calls of a client", 1, 20)), // in the last one it is closed
	}
	text := fmt.Sprintf("%s, up to %d calls at the same time with up to %d bytes for up to %v", l.Options, u.Calls, u.Size, u.Timeout)
	if u.Rounds > 0 {
		text += fmt.Sprintf(", a new client after %d rounds of calls", u.Rounds)
	}
	w.Describe(text)
	var servers []string
	if l.Serve != nil {
		servers = []string{"n1", "n2", "n3"}
		w.GoServers(len(servers), func(*faultline.Node) {
			log.SetOutput(io.Discard)
			l.Serve()
		})
	}
	ledger, nodes := newLedger(w.Sim().Now), []string{"c1", "c2"}
	for _, name := range nodes {
		w.GoClient(name, func(c *faultline.Client) {
			log.SetOutput(io.Discard)
			p := &program{Client: c, world: w, library: l, usage: u, servers: servers, ledger: ledger}
			p.main()
		})
	}
	watch(w, ledger)
	w.Eventually(works, Liveness, ledger.works(nodes))
}

// watch looks for calls that hang, from when the faults have been over for long enough.
func watch(w *faultline.World, l *ledger) {
	quiet, _ := w.QuietAt()
	var look func()
	next := kernel.Time(quiet + patience)
	look = func() {
		if err := l.overdue(patience); err != nil {
			w.Fail(returns, "%v", err)
		}
		next = next.Add(time.Second)
		w.Sim().At(next, look)
	}
	w.Sim().At(next, look)
}
