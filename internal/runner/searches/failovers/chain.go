package failovers

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
)

// Chain is a [run.Experiment] that plays several cases in a row. They share the start of the cluster and the final reads, which take
// half of the time of a single run. A [pilot] chooses the faults while it watches the run. The name holds all that it needs.
type Chain struct {
	// Phase, Order and AimsAtHeal are as in a [Run]. Goroutines stall often during the whole chain.
	Phase      time.Duration
	Order      uint64
	AimsAtHeal bool

	From     time.Duration // when the first link may begin, in whole microseconds
	Takeover time.Duration // sets the pace, in whole milliseconds
	Links    []Link
}

// Link is a case without its times.
type Link struct {
	Takedown string
	Victim   int // the position among [serversOf]
	Role     Role
	Moment   Moment
	For      time.Duration // in whole milliseconds; 0 if the victim returns right after the takeover
	FollowUp FollowUp
}

// Role says which server takes the place of a link's victim, because each failover changes the leader.
type Role string

// The roles. They are a part of a chain's name.
const (
	Itself   Role = ""
	Leader   Role = "l" // the server of the victim's kind that sends the most messages
	Follower Role = "f" // any other server of that kind
	Busiest  Role = "b" // like Leader, but the victim itself if no server clearly leads
)

// These words stand for moments and follow-ups in a name, so they never change.
var (
	momentWords   = map[Moment]string{WhileIdle: "idle", AfterResponse: "reply", AtMessage: "send", AtSync: "sync"}
	followUpWords = map[FollowUp]string{
		Heal:            "heal",
		VictimInCatchUp: "again",
		OtherInCatchUp:  "other",
		VictimLeads:     "leads",
		Comeback:        "comeback",
		InElection:      "election",
		Rivals:          "rivals",
		Revote:          "revote",
		Sleeper:         "sleeper",
		Winner:          "winner",
	}
)

const chainPrefix = "chain."

// Name implements [run.Experiment]. It is like "chain.21000.14.3100000.2200_cut.0l.reply.0.leads_kill.1f.idle.4500.heal".
func (c *Chain) Name() string {
	name := fmt.Sprintf("%s%d.%d.%d.%d", chainPrefix, c.Phase.Milliseconds(), c.Order, c.From.Microseconds(), c.Takeover.Milliseconds())
	if c.AimsAtHeal {
		name += aimSuffix
	}
	for _, l := range c.Links {
		name += fmt.Sprintf("_%s.%d%s.%s.%d.%s", l.Takedown, l.Victim, l.Role, momentWords[l.Moment], l.For.Milliseconds(), followUpWords[l.FollowUp])
	}
	return name
}

var chainParts = sync.OnceValues(func() (head, link *regexp.Regexp) {
	return regexp.MustCompile(`^chain\.(\d{1,12})\.(\d{1,12})\.(\d{1,15})\.([1-9]\d{0,9})(\.stalls)?$`),
		regexp.MustCompile(`^([a-z0-9-]+)\.(\d{1,4})([lfb]?)\.([a-z]+)\.(\d{1,12})\.([a-z]+)$`)
})

// parseChain returns the chain that has a name, or nil.
func parseChain(name string) run.Experiment {
	headPattern, linkPattern := chainParts()
	parts := strings.Split(name, "_")
	head := headPattern.FindStringSubmatch(parts[0])
	if head == nil || len(parts) == 1 {
		return nil
	}
	c := &Chain{
		Phase:      time.Duration(number(head[1])) * time.Millisecond,
		Order:      uint64(number(head[2])),
		From:       time.Duration(number(head[3])) * time.Microsecond,
		Takeover:   time.Duration(number(head[4])) * time.Millisecond,
		AimsAtHeal: head[5] != "",
	}
	for _, part := range parts[1:] {
		fields := linkPattern.FindStringSubmatch(part)
		if fields == nil {
			return nil
		}
		l := Link{
			Takedown: fields[1],
			Victim:   int(number(fields[2])),
			Role:     Role(fields[3]),
			Moment:   meaningOf(momentWords, fields[4]),
			For:      time.Duration(number(fields[5])) * time.Millisecond,
			FollowUp: meaningOf(followUpWords, fields[6]),
		}
		if l.Moment == "" || l.FollowUp == "" {
			return nil
		}
		c.Links = append(c.Links, l)
	}
	return c
}

// number reads digits that a regular expression has checked.
func number(digits string) int64 {
	n, _ := strconv.ParseInt(digits, 10, 64)
	return n
}

// meaningOf returns the key of a word. It returns "" for an unknown word.
func meaningOf[K ~string](words map[K]string, word string) K {
	for meaning, other := range words {
		if other == word {
			return meaning
		}
	}
	return ""
}

// Conditions implements [run.Experiment].
func (c *Chain) Conditions() run.Conditions {
	full := *c
	full.Phase = 0
	from := kernel.Time(max(c.From-time.Microsecond, 1))
	conditions := run.Conditions{
		SparesStopped: true,
		DrawsCore:     true,
		HasOwnBudget:  true,
		FaultPhase:    c.Phase,
		AtFullLength:  &full,
		Branches:      []kernel.Branch{{At: from, Seed: c.Order}},
	}
	if c.AimsAtHeal {
		conditions.StallsFrom = from
	}
	return conditions
}

// Aim implements [run.Experiment].
func (c *Chain) Aim() run.Aim { return run.Aim{Complexity: 1 + len(c.Links)} }

// Arm implements [run.Experiment].
func (c *Chain) Arm(stage run.Stage) (run.Armed, error) {
	if stage.Phase != run.WorkPhase {
		return run.Armed{}, nil
	}
	p, err := newPilot(c, stage)
	if err != nil {
		return run.Armed{}, fmt.Errorf("faultline: the run %s %w; replay the schedule.json of its artifact", c.Name(), err)
	}
	return run.Armed{Pilot: p}, nil
}

// Observe implements [run.Experiment].
func (*Chain) Observe(x *run.Result) any {
	o := &Observation{}
	if p, ok := x.System.Pilot.(*pilot); ok {
		o.Played = p.played
	}
	return o
}

// with returns a chain that has only some links, and other timeouts and latencies.
func (c *Chain) with(order uint64, links ...Link) *Chain {
	other := *c
	other.Order, other.Links = order, links
	other.Phase = max(c.Phase-c.length()+other.length(), time.Millisecond).Truncate(time.Millisecond)
	return &other
}

// length returns how long the links are expected to take.
func (c *Chain) length() time.Duration {
	total := c.Takeover // for an election that takes a second try
	for _, l := range c.Links {
		total += l.length(c.Takeover) + c.Takeover/2 // the cluster settles in between
	}
	return total
}

// recording is a chain whose faults are known in advance. Unlike the chain, it has a schedule that replays its trace.
// It needs no name of its own, because its chain leads to it.
type recording struct {
	*Chain
	faults []fault.Fault
}

func (r *recording) Arm(stage run.Stage) (run.Armed, error) {
	if stage.Phase != run.WorkPhase {
		return run.Armed{}, nil
	}
	return run.Armed{Faults: r.faults}, nil
}
