package upgrade

import (
	"cmp"
	"errors"
	"slices"

	"github.com/hmdsefi/faultline/internal/runner/world/programs"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/scenario/internal/client"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/model"
	"github.com/hmdsefi/faultline/scenario/internal/reference"
	"github.com/hmdsefi/faultline/scenario/internal/script"
	"github.com/hmdsefi/faultline/scenario/internal/state"
	"github.com/hmdsefi/faultline/scenario/internal/system"
	"github.com/hmdsefi/faultline/scenario/internal/trial"
)

// These are the values of [script.Call.Replica] during a rolling upgrade. The first replica stays,
// because the earlier steps have filled its caches and prepared its statements.
const oldReplica, newReplica = 0, 1

// rollout is the order in which a rolling upgrade replaces the nodes.
type rollout struct {
	first, last []string
	readsOld    []bool // says for each read whether it goes to one of the last nodes
}

var errOneReplica = errors.New("the steps reach only one replica, so the releases cannot run side by side; " +
	"run two replicas with World.Commands, and give Scenario.HTTP the address of each or use Call.Replica; " +
	"for a single server, use UpgradeFrom")

// learnRollout observes which servers the requests reach, and plans their replacement.
func (r *Runner) learnRollout(o *OldRelease) error {
	if o.rollout != nil {
		return nil
	}
	var ofSteps [2][]string
	var ofReads []string
	var commands, jobs []*programs.Command
	for replica := range ofSteps {
		x := r.references.Observe(reference.Variation{Surveys: true}, func(c *client.Client) {
			commands, jobs = commandsNamed(c.System, o.replaced)
			ofSteps[replica], ofReads = serversOfRequests(c, replica)
		})
		if text := reference.DescribeFailure(x); text != "" {
			return errors.New("the steps fail on one of the replicas, without a fault\n" + text)
		}
	}
	var staying, leaving []string
	for step, old := range ofSteps[oldReplica] {
		if other := ofSteps[newReplica][step]; old != "" && other != "" && other != old {
			staying, leaving = append(staying, old), append(leaving, other)
		}
	}
	plan := &rollout{}
	for _, job := range jobs {
		plan.first = append(plan.first, nodesOf(job)...)
	}
	for _, command := range commands {
		plan.add(nodesOf(command), staying, leaving)
	}
	if !slices.ContainsFunc(plan.last, among(staying)) || !slices.ContainsFunc(plan.first, among(leaving)) {
		return errOneReplica
	}
	for _, node := range ofReads {
		plan.readsOld = append(plan.readsOld, slices.Contains(plan.last, node))
	}
	o.rollout = plan
	return nil
}

// add plans the replacement of a command's nodes. One node comes first, unless the steps need them
// all as old replicas.
func (r *rollout) add(nodes, staying, leaving []string) {
	first := slices.IndexFunc(nodes, among(leaving))
	if first < 0 && !slices.ContainsFunc(nodes, among(staying)) {
		first = len(nodes) - 1
	}
	for i, node := range nodes {
		if i == first {
			r.first = append(r.first, node)
		} else {
			r.last = append(r.last, node)
		}
	}
}

func among(nodes []string) func(string) bool {
	return func(node string) bool { return slices.Contains(nodes, node) }
}

func nodesOf(c *programs.Command) (names []string) {
	for _, m := range c.Machines {
		names = append(names, m.Name())
	}
	return names
}

func commandsNamed(s *system.System, names []string) (servers, jobs []*programs.Command) {
	for _, c := range s.Programs.Commands() {
		switch {
		case !slices.Contains(names, c.Name):
		case slices.Contains(s.Programs.Jobs(), c.Machines[0]):
			jobs = append(jobs, c)
		default:
			servers = append(servers, c)
		}
	}
	return servers, jobs
}

// serversOfRequests sends all steps to one replica, and then the reads to their own replicas.
// It returns the server that each request has reached, or "".
func serversOfRequests(c *client.Client, replica int) (ofSteps, ofReads []string) {
	ofSteps = make([]string, len(c.Steps))
	for step := range c.Steps {
		stop := c.System.WatchCalls(func(site kernel.Site) {
			if site.Node.Name() == system.CustomerNode && c.System.IsServer(site.Call.Peer) {
				ofSteps[step] = cmp.Or(ofSteps[step], site.Call.Peer.Name())
			}
		})
		c.Session = c.Session.With(c.SendFrom(c.Session, step, replica))
		stop()
		c.PauseAfter(step)
	}
	for _, read := range c.Reads {
		ofReads = append(ofReads, c.ServerOf(read, 0))
	}
	return ofSteps, ofReads
}

// RollingTrials returns a trial for each number of steps that can come before the first replacement.
func (r *Runner) RollingTrials(m *model.Model) (trials []*trial.Trial) {
	if r.old == nil || !m.Scenario.IsRolling {
		return nil
	}
	for n := range len(r.old.accepted) + 1 {
		trials = append(trials, r.trialOfUpgrade(n, "the rolling upgrade"))
	}
	return trials
}

// RollingRuns returns the runs of such a trial. One release gets the next step, and the other release
// gets all later steps. Over all trials, each step thus meets what each earlier step has written
// on the other release. A further run repeats the latest step on the old replica, because only a
// repeat uses the statements that this step has prepared.
func (r *Runner) RollingRuns(t *trial.Trial) (runs []trial.Run) {
	n := len(t.Before)
	add := func(toOld []int) {
		u := &Upgrade{From: r.old, before: t.Before, isRead: true, rolls: true, toOld: toOld}
		runs = append(runs, r.planUpgrade(u, true))
	}
	if rest := r.old.accepted[n:]; len(rest) > 0 {
		add(rest[1:])
		add(rest[:1])
	}
	if n > 0 {
		add(r.old.accepted[n-1:])
	}
	return runs
}

// spared returns the nodes that keep the old release when the new release first starts.
func (u *Upgrade) spared() []string {
	if !u.rolls {
		return nil
	}
	return u.From.rollout.last
}

// takeTurn sends a step and the reads while both releases are running, and reports whether the run
// passes so far. It never signs in again, because each release must accept the other's sessions.
func (u *upgrader) takeTurn(step int, isLacking bool, passes func() bool) bool {
	mixed := u.record.Mixed
	mixed.Turns = append(mixed.Turns, judge.Turn{Step: step, ToOld: slices.Contains(u.toOld, step)})
	turn, replica := &mixed.Turns[len(mixed.Turns)-1], newReplica
	if turn.ToOld {
		replica = oldReplica
	}
	if !isLacking {
		got := u.SendFrom(u.Session, step, replica)
		u.Session, turn.Answer = u.Session.With(got), &got.Answer
		u.NotePreparation(step, got)
		if u.noteTrouble(step); !got.IsAsListed && !passes() {
			return false
		}
	}
	u.PauseAfter(step)
	turn.Reading = u.readBothReleases(turn.ToOld)
	u.noteTrouble(judge.OfReads)
	return passes()
}

// readBothReleases sends each read once. The release that reads first fills the shared caches, so
// the other release has to understand their format.
func (u *upgrader) readBothReleases(isOldFirst bool) *judge.Reading {
	answers := make([]*script.Answer, len(u.Reads))
	for _, isOld := range []bool{isOldFirst, !isOldFirst} {
		for i, read := range u.Reads {
			if u.From.rollout.readsOld[i] != isOld {
				continue
			}
			if isOld && slices.Contains(u.From.lackingReads, read.Name) {
				read = script.SkippedRead(read.Name, "the new release")
			}
			u.System.AnnounceRead(read.Name, read.ReplicaName)
			answers[i] = u.Call(read, u.Session, 0)
			u.Session = u.Session.With(answers[i])
		}
	}
	return u.ReadingOf(answers)
}

// learnTurns learns what varies between two complete reference runs. Both records may be nil.
func learnTurns(mask *state.Mask, a, b *judge.Mixed) {
	if a == nil {
		return
	}
	for i, turn := range a.Turns {
		mask.Learn(turn.Reading.State, b.Turns[i].Reading.State)
	}
}
