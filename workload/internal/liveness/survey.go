package liveness

import (
	"fmt"
	"maps"
	"slices"

	checkers "github.com/hmdsefi/faultline/check"
	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/workload/internal/anomaly"
	"github.com/hmdsefi/faultline/workload/internal/client"
	"github.com/hmdsefi/faultline/workload/internal/ops"
)

// survey reads each part at each server. It keeps what it has got, and asks again only for the rest.
type survey struct {
	*client.Client
	calls    harms
	rows     []*row
	furthest int // the most visits that have been done with at one time
}

// harms says what it means if no server serves some calls, and if one server does not.
type harms struct{ byNone, notByOne string }

var (
	ofReads  = harms{"no server serves reads", "a server does not serve reads"}
	ofWrites = harms{"no server confirms a write", "a server does not serve writes"}
)

// row has the latest visits for one part.
type row struct {
	Part
	workload  string
	isDigest  bool              // every server must show it
	visits    map[string]*visit // by the name of the server
	isSettled bool              // the servers have agreed on it
}

// visit is the reading of one part at one server.
type visit struct {
	client.Result
	kind  string // of its error, see [kindOf]
	state any
	err   error
}

// readSurvey returns a survey of the parts of some workloads, and of a digest, which may be nil.
func readSurvey(me *client.Client, workloads []Workload, digest *ops.Operation) *survey {
	s := &survey{Client: me, calls: ofReads}
	me.Simulator(func() {
		for _, w := range workloads {
			for _, p := range w.Parts() {
				s.add(w.Name(), p)
			}
		}
	})
	if digest != nil {
		s.add("", PartOf(*digest)).isDigest = true
	}
	return s
}

// writeSurvey returns a survey that writes to each workload at each server.
func writeSurvey(me *client.Client, workloads []Workload) *survey {
	s := &survey{Client: me, calls: ofWrites}
	for _, w := range workloads {
		s.add(w.Name(), Part{Read: w.Touch, IsConsumed: true})
	}
	return s
}

func (s *survey) add(workload string, p Part) *row {
	r := &row{Part: p, workload: workload, visits: map[string]*visit{}}
	s.rows = append(s.rows, r)
	return r
}

// ask visits the servers that have not shown a part yet. It reports whether any of them now has. A server is not asked again in
// this round if it lets a call time out, or if isBusy says so of its failure.
func (s *survey) ask(servers []string, isBusy func(*visit) bool) (hasGained bool) {
	hopeless := map[string]*visit{}
	for _, r := range s.rows {
		for _, node := range servers {
			if old := r.visits[node]; r.isSettled || old != nil && old.err == nil {
				continue
			}
			v := hopeless[node]
			if v == nil {
				v = s.visit(r.Part, node)
			}
			if v.Err != nil && (isBusy(v) || v.Took() >= s.Timeout) {
				hopeless[node] = v
			}
			r.visits[node], hasGained = v, hasGained || v.err == nil
		}
	}
	return hasGained
}

func (s *survey) visit(p Part, node string) *visit {
	got := s.Call(0, s.readAt(p, node), node)
	if to := got.Redirect; to != "" && !slices.Contains(s.Names, to) { // the survey visits the servers anyway
		if elsewhere := s.Call(0, s.readAt(p, to), to); elsewhere.Err == nil {
			got = elsewhere
		}
	}
	v := &visit{Result: got, kind: kindOf(got, s.Names), state: got.Output, err: got.Err}
	if v.err == nil && p.State != nil {
		s.Simulator(func() { v.state, v.err = p.State(got) })
	}
	return v
}

// readAt returns the read of a part for a server. A read that consumes the part begins with its substitute, unless the server has
// given a definite answer to its last write. An unknown outcome would explain a lost value.
func (s *survey) readAt(p Part, node string) (read ops.Operation) {
	if read = s.Make(p.Read); !read.Function.IsAnonymous || read.Function.IsWrite {
		return read
	}
	isDefinite := false
	s.Simulator(func() {
		for _, op := range slices.Backward(s.History.All) {
			if ops.NodeOf(op) == node && ops.FunctionOf(op).Workload == read.Function.Workload {
				isDefinite = op.Status != history.Unknown && op.Process == s.Node.Node().Name()
				break
			}
		}
	})
	if !isDefinite {
		return *read.Substitute
	}
	return read
}

// failure returns the error of a visit that has failed. The history already has the error of a call.
func (v *visit) failure() error {
	if v.Err == nil {
		return anomaly.Blame(fmt.Errorf("%w: %v", v.err, v.Operation), v.Operation)
	}
	return anomaly.Failed(v.Operation)
}

// noteProgress counts the visits that need no repeat. A settled part needs none at any server.
func (s *survey) noteProgress() {
	done := 0
	for _, r := range s.rows {
		if done += len(r.served()); r.isSettled {
			done += len(s.Names)
		}
	}
	s.furthest = max(s.furthest, done)
}

// failures returns the latest visits that have failed.
func (s *survey) failures() (failed []*visit) {
	for _, r := range s.rows {
		for _, node := range s.Names {
			if v := r.visits[node]; v != nil && v.err != nil {
				failed = append(failed, v)
			}
		}
	}
	return failed
}

// forget makes the next round read all parts again.
func (s *survey) forget() {
	for _, r := range s.rows {
		r.forget()
	}
}

func (r *row) forget() {
	clear(r.visits)
	r.isSettled = false
}

// served returns the servers that have shown the part, in the order of their names.
func (r *row) served() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(r.visits)), func(node string) bool { return r.visits[node].err != nil })
}

// shown returns what each of those servers has shown.
func (r *row) shown() map[string]any {
	states := map[string]any{}
	for _, node := range r.served() {
		states[node] = r.visits[node].state
	}
	return states
}

// compare returns an error if the servers that have shown the part differ.
func (r *row) compare() error {
	var reads []*history.Operation
	for _, node := range r.served() {
		reads = append(reads, r.visits[node].Operation)
	}
	if len(reads) < 2 {
		return nil
	}
	if err := (checkers.Convergence{States: r.shown}).Check(nil); err != nil {
		return anomaly.Blame(err, reads...)
	}
	return nil
}

// isAstray reports whether the redirects from a server end at a server that fails, or never end.
func (r *row) isAstray(v *visit) bool {
	if v.Redirect == "" {
		return false
	}
	for range len(r.visits) {
		if v = r.visits[v.Redirect]; v == nil || v.err == nil { // nil is for a host that is not among the servers
			return false
		} else if v.Redirect == "" {
			break
		}
	}
	return true
}

// states returns what the servers have shown of each part.
func (s *survey) states() (states []any) {
	for _, r := range s.rows {
		states = append(states, r.shown())
	}
	return states
}

// readings returns the final reads, once for each server. Another server stands in for the parts that a server does not show.
// There are none if no server shows some part.
func (s *survey) readings() (readings []ops.Reading) {
	for _, node := range s.Names {
		reading := ops.Reading{}
		for _, r := range s.rows {
			v, served := r.visits[node], r.served()
			if len(served) == 0 {
				return nil
			} else if !slices.Contains(served, node) {
				v = r.visits[served[0]]
			}
			reading = append(append(reading, v.Earlier...), v.Operation)
		}
		readings = append(readings, reading)
	}
	return readings
}
