package traffic

import (
	"math/rand/v2"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/workload/internal/client"
	"github.com/hmdsefi/faultline/workload/internal/ops"
)

// A snapshot or a compaction takes several steps, often in the background, and a crash may leave it half done. Random crashes
// seldom hit those moments. So a server passes a named point some time after each administrative operation has begun, and
// crashes wait for that point.

// interruption is the moment at which a server passes the point of an operation.
type interruption struct {
	server string
	after  time.Duration // from the call
	// pause, unless it is 0, delays the point further, until the server has written nothing for that long. The operation
	// has probably ended then, and its last writes may still be in a buffer.
	pause time.Duration
}

// pointOf returns the name that a story shows.
func pointOf(a ops.Admin) string { return "after-" + a.Name }

// drawInterruption makes each order of magnitude as likely as the others, because the length of the operation is not known.
func (t *Traffic) drawInterruption(r *rand.Rand) interruption {
	draw := func(longest time.Duration, halvings int) time.Duration {
		longest >>= r.IntN(halvings + 1)
		return longest - time.Duration(r.Int64N(int64(longest/2)))
	}
	moment := interruption{server: t.DrawTarget(r), after: draw(2*t.Pace.Takeover, 7)}
	if r.IntN(2) == 0 {
		moment.pause = draw(t.Pace.Takeover/8, 4)
	}
	return moment
}

// beginAdmin calls an administrative operation, and schedules the point at which a crash may interrupt it.
func (t *Traffic) beginAdmin(me *client.Client, round int, a ops.Admin, target string, moment interruption) {
	t.Simulator(func() {
		server := t.Parts.Sim.Node(moment.server)
		t.Parts.Sim.After(moment.after, func() {
			t.atPauseOfDisk(server, moment.pause, func() { server.Point(pointOf(a)) })
		})
	})
	me.CallAny(round, a.Do(target))
}

// atPauseOfDisk calls f once a server has written nothing for some time, unless the faults end first.
func (t *Traffic) atPauseOfDisk(server *kernel.Node, pause time.Duration, f func()) {
	disk := t.Parts.Machines.Of(server).Disk
	before := disk.Stats().Writes
	t.Parts.Sim.After(pause, func() {
		switch {
		case t.Now() >= t.Quiet():
		case pause == 0 || disk.Stats().Writes == before:
			f()
		default:
			t.atPauseOfDisk(server, pause, f)
		}
	})
}

// InterruptingRules returns the crashes that wait for those points. They hit the same servers as the test's own crashes, and last as long.
func (t *Traffic) InterruptingRules() (rules fault.Rules) {
	var points []fault.Trigger
	for _, a := range t.Admins {
		points = append(points, fault.Trigger{Point: pointOf(a)})
	}
	for _, r := range t.Parts.Plan.Rules() {
		if len(points) == 0 || !crashesFreely(r) {
			continue
		}
		rules = append(rules, fault.Rule{
			Name:     string(r.Kind) + "-in-admin",
			Kind:     r.Kind,
			Weight:   25,
			Every:    max(t.Pace.Takeover, r.Every/10), // a test that makes its crashes rare makes these rare too
			For:      r.For,
			Target:   fault.Target{Group: r.Target.Group, Role: r.Target.Role, Pick: fault.Self},
			Profiles: r.Profiles,
			Whens:    points,
		})
	}
	return rules
}

// crashesFreely reports whether a rule is the main rule for kills or for power losses, and allows them at any time and in any number.
func crashesFreely(r fault.Rule) bool {
	isCrash := r.Kind == fault.Kill || r.Kind == fault.PowerLoss
	return isCrash && r.Name == "" && r.Most == 0 && len(r.Whens) == 0 && len(r.Target.Nodes) == 0
}
