package etcd

import (
	"fmt"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/check/register"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
)

// TestStaleRead looks for a read that a leader answers with an old value after others have replaced
// it. etcd v3.6.8 does that, because a member that repeats a question to the leader gives it the
// same number:
//
//  1. n2 asks n1, which leads, for the position of a read. n1 has itself confirmed by n3. Its
//     answer does not reach n2 in time, so n2 asks again. On their way to n1 wait this question,
//     and behind it the confirmation of n2 for the first one.
//  2. n1 is paused. Another member is elected, and n3 writes.
//  3. n1 goes on. It gets a read of its own client, and needs a confirmation. The old question
//     arrives, and then the old confirmation, which n1 takes for one of both reads.
func TestStaleRead(t *testing.T) {
	if testing.Short() {
		t.Skip("builds a test binary with the simulated runtime")
	}
	const ms = time.Millisecond
	drawn := settings{Members: 3, SnapshotCount: 1000, CatchUp: 1000, Heartbeat: 100, BatchInterval: 100, BatchLimit: 100}
	faultline.Run(t, faultline.Options{Duration: 10 * time.Second, QuietFor: time.Second, Seeds: 1, BaseSeed: 1}, func(w *faultline.World) {
		names, audit := drawn.names(), newAudit(w)
		w.GoServers(len(names), func(n *faultline.Node) { serve(n.Name(), drawn.config(n.Name()), audit) })
		program := func(number int, do string, begin time.Duration) {
			addUser(audit, fmt.Sprint("c", number), names[number-1], dial, func(c *user) {
				c.Sleep(begin)
				for n := range c.Operations() {
					c.operate(register.Command{Do: do, Key: "r1", Value: fmt.Sprint(n)}, time.Second)
					c.Sleep(time.Duration(c.Rand().Int64N(int64(20 * ms))))
				}
			})
		}
		program(1, "get", 5000*ms) // after the pause has begun, because n1 confirms one read at a time
		program(2, "get", 0)
		program(3, "put", 0)
		n1, n2, n3 := fault.Target{Nodes: names[:1]}, names[1:2], names[2:] // n1 leads in a third of the seeds, such as that of base 1
		w.Script(
			fault.Fault{Kind: fault.Clog, Target: n1, Peers: n2, Profile: "out", At: 4000 * ms, For: 560 * ms}, // etcd asks again after 500 ms
			fault.Fault{Kind: fault.Clog, Target: n1, Peers: n2, Profile: "in", At: 4300 * ms, For: 3900 * ms},
			fault.Fault{Kind: fault.Clog, Target: n1, Peers: n3, Profile: "in", At: 4600 * ms, For: 5000 * ms},
			fault.Fault{Kind: fault.Pause, Target: n1, At: 4600 * ms, For: 3500 * ms},
		)
		w.CheckHistory(linearizable, register.Model())
	})
}
