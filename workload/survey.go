package workload

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"

	"github.com/hmdsefi/faultline/check"
	"github.com/hmdsefi/faultline/history"
)

// part is a piece of the state that one server can show, such as a key. A system with shards may have no server that shows all parts.
type part struct {
	// read returns the state of the part at one server.
	read func(v *visit) (state any, err error)
	// isDigest says that it is Options.State, which every server must show.
	isDigest bool
	// isConsumed says that reading it changes it, so the servers cannot be compared.
	isConsumed bool
}

// partOf returns the part that one operation shows.
func partOf(op operation) part {
	return part{read: func(v *visit) (any, error) {
		got := v.call(op)
		return got.Output, got.err
	}}
}

// visit is the reading of one part at one server.
type visit struct {
	client *caller
	node   string

	ops      []*history.Operation
	last     result
	hasBegun bool // some call has succeeded

	state any
	err   error
}

// call makes an operation at the server. Once the server has begun to serve, it gets some more tries, as a rate limit needs them.
func (v *visit) call(op operation) result {
	try := func() bool {
		v.last = v.client.call(0, op, v.node)
		v.ops = append(v.ops, v.last.Operation)
		if to := v.last.redirect; to != "" && !slices.Contains(v.client.names, to) { // the survey visits the servers anyway
			if elsewhere := v.client.call(0, op, to); elsewhere.err == nil {
				v.last, v.ops = elsewhere, append(v.ops, elsewhere.Operation)
			}
		}
		return v.last.err == nil
	}
	if v.hasBegun && !op.function.isWrite {
		v.client.retry(try)
	} else {
		v.hasBegun = try() || v.hasBegun
	}
	return v.last
}

// retry calls try a few times with doubling pauses, until it returns true.
func (c *caller) retry(try func() bool) {
	const pauses = 8
	for i := 0; !try() && i < pauses; i++ {
		c.client.Sleep(shortestTick << i)
	}
}

// failure returns the error of a visit that has failed. The history already has the error of a call.
func (v *visit) failure() error {
	if v.last.err == nil {
		return blame(fmt.Errorf("%w: %v", v.err, v.last.Operation), v.last.Operation)
	}
	return blame(errors.New(v.last.String()), v.last.Operation)
}

// survey reads each part at each server. It keeps what it has got, and asks again only for the rest.
type survey struct {
	*caller
	rows    []*row
	calls   string   // "reads" or "writes"
	manners *manners // for those calls
}

// row has the latest visits for one part.
type row struct {
	part
	object    object            // nil for Options.State
	visits    map[string]*visit // by the name of the server
	isSettled bool              // the servers have agreed on it
}

func (c *caller) newSurvey(objects ...object) *survey {
	s := &survey{caller: c, calls: "reads", manners: &c.lessons.reads}
	c.simulator(func() {
		for _, o := range objects {
			for _, p := range o.parts() {
				s.add(o, p)
			}
		}
	})
	return s
}

// newWriteSurvey returns a survey that writes to each object at each server. All servers get the same key.
func (c *caller) newWriteSurvey() *survey {
	s := &survey{caller: c, calls: "writes", manners: &c.lessons.writes}
	for _, o := range c.objects {
		s.add(o, part{read: func(v *visit) (any, error) {
			var op operation
			c.simulator(func() { op = o.write(rand.New(rand.NewPCG(1, 1)), c.nextID(), true) })
			return nil, v.call(op).err
		}})
	}
	return s
}

func (s *survey) add(o object, p part) {
	s.rows = append(s.rows, &row{part: p, object: o, visits: map[string]*visit{}})
}

// addDigest adds Options.State, if the test has it.
func (s *survey) addDigest() {
	if s.opt.State == nil {
		return
	}
	digest := partOf(operation{
		function: function{name: "state", field: "Options.State"},
		call:     func(at Call) (any, error) { return s.opt.State(at) },
	})
	digest.isDigest = true
	s.add(nil, digest)
}

// ask visits the servers that have not shown a part yet. It reports whether any of them now has. isBusy selects the failures that
// get some more tries at once. A server that stays busy, or lets a call time out, is not asked again in this round.
func (s *survey) ask(servers []string, isBusy func(result) bool) (hasGained bool) {
	hopeless := map[string]*visit{}
	for _, r := range s.rows {
		for _, node := range servers {
			if old := r.visits[node]; r.isSettled || old != nil && old.err == nil {
				continue
			}
			v := hopeless[node]
			if v == nil {
				s.retry(func() bool {
					v = s.visit(r.part, node)
					return v.last.err == nil || !isBusy(v.last)
				})
			}
			if last := v.last; last.err != nil && (isBusy(last) || last.Return.Time-last.Invoke.Time >= s.timeout) {
				hopeless[node] = v
			}
			r.visits[node], hasGained = v, hasGained || v.err == nil
		}
	}
	return hasGained
}

func neverBusy(result) bool { return false }

func (c *caller) visit(p part, node string) *visit {
	v := &visit{client: c, node: node}
	v.state, v.err = p.read(v)
	return v
}

// failures returns the latest visits that have failed.
func (s *survey) failures() (failed []*visit) {
	for _, r := range s.rows {
		for _, node := range s.names {
			if v := r.visits[node]; v != nil && v.err != nil {
				failed = append(failed, v)
			}
		}
	}
	return failed
}

// forget makes the next round read the part again at all servers.
func (r *row) forget() {
	clear(r.visits)
	r.isSettled = false
}

// served returns the visits that have succeeded, in the order of the servers' names.
func (r *row) served() (visits []*visit) {
	for _, node := range slices.Sorted(maps.Keys(r.visits)) {
		if v := r.visits[node]; v.err == nil {
			visits = append(visits, v)
		}
	}
	return visits
}

// silent returns the servers that have not responded, among some servers.
func (r *row) silent(servers []string) []string {
	return slices.DeleteFunc(slices.Clone(servers), func(node string) bool {
		last := r.visits[node].last
		return last.err == nil || last.isAnswered
	})
}

// compare returns an error if the servers that have shown the part differ.
func (r *row) compare() error {
	states := map[string]any{}
	var reads []*history.Operation
	for _, v := range r.served() {
		states[v.node], reads = v.state, append(reads, v.last.Operation)
	}
	if err := (check.Convergence{States: func() map[string]any { return states }}).Check(nil); err != nil {
		return blame(err, reads...)
	}
	return nil
}

// isAstray reports whether the redirects from a server end at a server that fails, or never end.
func (r *row) isAstray(v *visit) bool {
	if v.last.redirect == "" {
		return false
	}
	for range len(r.visits) {
		if v = r.visits[v.last.redirect]; v == nil || v.err == nil { // nil is for a host that is not among the servers
			return false
		} else if v.last.redirect == "" {
			break
		}
	}
	return true
}

// states returns what the servers have shown of each part.
func (s *survey) states() (states []any) {
	for _, r := range s.rows {
		shown := map[string]any{}
		for _, v := range r.served() {
			shown[v.node] = v.state
		}
		states = append(states, shown)
	}
	return states
}

// readings returns the final reads, once for each server. Another server stands in for the parts that a server does not show.
// There are none if no server shows some part.
func (s *survey) readings() (readings []reading) {
	for _, node := range s.names {
		var ops reading
		for _, r := range s.rows {
			if v := r.visits[node]; v != nil && v.err == nil {
				ops = append(ops, v.ops...)
			} else if others := r.served(); len(others) > 0 {
				ops = append(ops, others[0].ops...)
			} else {
				return nil
			}
		}
		readings = append(readings, ops)
	}
	return readings
}

// reading has one final read of each part.
type reading []*history.Operation
