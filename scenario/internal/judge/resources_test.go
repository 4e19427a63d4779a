package judge

import (
	"slices"
	"testing"
)

func counted(l *Load) *History {
	op := by(RoleCount)
	op.Load = l
	return afterPaying(op)
}

func TestResourcesComeBack(t *testing.T) {
	const broken = "pay releases what it takes"
	pooled, socket := Holding{PooledConnection, "db.go:1"}, Holding{Socket, "api.go:2"}
	for name, c := range map[string]struct {
		line   Holding
		counts []int
		left   int
		stuck  *Answer
		want   want
	}{
		"a leak":            {pooled, []int{0, 1, 2, 3, 4}, 4, nil, want{broken, "db.go:1 takes a connection"}},
		"an empty pool":     {pooled, []int{0, 1, 2, 2, 2}, 2, nil, want{broken, "still has 2"}},
		"slow work":         {pooled, []int{0, 1, 2, 3, 4}, 0, nil, want{}},
		"two listeners":     {pooled, []int{0, 2, 2, 2, 2}, 2, nil, want{}},
		"a poller":          {pooled, []int{0, 1, 0, 0, 1}, 1, nil, want{}},
		"leaked sockets":    {socket, []int{0, 0, 1, 2, 3}, 3, nil, want{broken, "api.go:2 opens a connection"}},
		"a pool of sockets": {socket, []int{0, 1, 2, 3, 3}, 3, nil, want{}},
		"no answer":         {pooled, nil, 0, answer("R", NoAnswer), want{broken, "stops the service"}},
		"endless shedding":  {pooled, nil, 0, answer("pay", "503"), want{broken, "if it is a quota"}},
		"a quota":           {pooled, nil, 0, answer("pay", "429"), want{"", "keeps getting 429"}},
	} {
		l := &Load{Subject: "pay", Left: slices.Repeat(Held{c.line}, c.left), Stuck: c.stuck}
		for _, n := range c.counts {
			l.Samples = append(l.Samples, slices.Repeat(Held{c.line}, n))
		}
		c.want.verify(t, name, Check(newSpec(nil), counted(l)))
	}
}

func TestOtherCounts(t *testing.T) {
	one := Held{{PooledConnection, "db.go:1"}}
	two := slices.Repeat(one, 2)
	for name, c := range map[string]struct {
		load Load
		want want
	}{
		"a job at work":   {Load{Subject: AnyJob, Samples: []Held{nil, one}, Left: one}, want{}},
		"a job leaks":     {Load{Subject: AnyJob, Samples: []Held{nil, two}, Left: two}, want{"a job releases what it takes", "db.go:1"}},
		"not confirmed":   {Load{IsAfterFault: true, Samples: []Held{nil, one, one}, Left: one}, want{"", "db.go:1 still holds"}},
		"a starved burst": {Load{MayStarve: true}, want{"", "holds two connections"}},
	} {
		c.want.verify(t, name, Check(newSpec(nil), counted(&c.load)))
	}
}

func TestEverythingEnds(t *testing.T) {
	for name, c := range map[string]struct {
		probe *Op
		want  want
	}{
		"a job hangs":       {&Op{Job: &JobRun{IsStuck: true}}, want{"every job ends", "a job hangs"}},
		"a job waits":       {&Op{Job: &JobRun{IsUnfinished: true}}, want{"", "has not come back"}},
		"a read hangs":      {saw(read(NoAnswer)), want{string(Answers), "the jobs of the service"}},
		"a step hangs":      {sent(answer("pay", NoAnswer)), want{string(Recovers), "pay still fails"}},
		"a step is refused": {sent(answer("pay", "409")), want{}},
	} {
		c.probe.IsProbe = true
		c.want.verify(t, name, Check(newSpec(nil), afterPaying(c.probe)))
	}
}

func TestStepThatIsNeverServedTwiceIsAWarning(t *testing.T) {
	busy := answer("pay", "503")
	s := newSpec(func(s *Spec) { s.endsWith(Repeating(pay), busy) })
	want{"", "a slot that is never freed"}.verify(t, "503", Check(s, counted(&Load{Stuck: busy})))
}
