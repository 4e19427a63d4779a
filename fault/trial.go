package fault

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/kernel"
)

// Trial is one fault at one call of a site. The run that was surveyed reaches that call again if it gets the fault.
type Trial struct {
	Fault Fault  // its ID names the trial, such as "kill.3fa2c1.7"
	Name  string // of the type of trial, such as "kill" or "hold-long"
	Site  string // identifies the site in all runs of one binary
	Place Place  // of the call; a named point has its name in place of lines
	// Rank orders the trials of a search. The main route of every site comes before other routes, and mild faults
	// come before harsh faults.
	Rank int
	// Reads says that the call is known to change nothing. Only a run with a full trace knows that of a request.
	Reads bool
}

// mostRoutes is how many routes of a site get trials of their own. The calls of rarer routes count as one route.
const mostRoutes = 8

// Trials returns the faults to try after a survey, except at the known sites.
//
// The calls of a site can take different routes: through a library, to different peers, or for different requests.
// Round 0 strikes one call of each route, with each fault that fits. Round 1 strikes the first call, round 2 the last
// call, and later rounds the others. more reports whether a later round has calls.
func (s *Survey) Trials(round int, known []string) (trials []Trial, more bool) {
	var calls []*visit
	isAllowed := s.allowedTypes()
	for _, site := range s.sites {
		key, visits, crashesOnly := site.key, site.visits, false
		if slices.Contains(known, key) { // after a restart, the same lines meet another state
			key, crashesOnly = key+"/recovery", true
			if visits = site.firstInRecovery(); slices.Contains(known, key) {
				continue
			}
		}
		routes := routesOf(visits)
		for order, typ := range trialTypes {
			if !isAllowed[order] || crashesOnly && (!typ.kind.restarts() || typ.victim != theNode) {
				continue
			}
			order = max(order, basicTypes-1)
			rank := order
			for _, route := range routes {
				calls = calls[:0]
				for _, v := range route {
					if s.ruleFor(&typ, v) != nil {
						calls = append(calls, v)
					}
				}
				if round < len(calls) {
					trial := s.trial(&typ, typ.pick(calls, round))
					trial.Site, trial.Rank = key, rank
					trials, rank = append(trials, trial), len(trialTypes)+order
				}
				more = more || round+1 < len(calls)
			}
		}
	}
	return trials, more
}

// allowedTypes reports for each of the trialTypes whether any rule allows it.
func (s *Survey) allowedTypes() []bool {
	allowed := make([]bool, len(trialTypes))
	for i := range trialTypes {
		for k := range s.rules {
			allowed[i] = allowed[i] || s.rules[k].allows(&trialTypes[i])
		}
	}
	return allowed
}

// Trial returns the trial with an ID. ok is false if the run has not made its call, or if s is nil.
func (s *Survey) Trial(id string) (trial Trial, ok bool) {
	if s == nil {
		return Trial{}, false
	}
	name, _, _ := strings.Cut(id, ".")
	i := slices.IndexFunc(trialTypes, func(typ trialType) bool { return typ.name == name })
	for _, v := range s.visits {
		if i >= 0 && v.trialID(name) == id && s.ruleFor(&trialTypes[i], v) != nil {
			return s.trial(&trialTypes[i], v), true
		}
	}
	return Trial{}, false
}

func (v *visit) trialID(name string) string {
	return fmt.Sprintf("%s.%s.%d", name, v.site.name, v.number)
}

func (site *surveyedSite) firstInRecovery() []*visit {
	i := slices.IndexFunc(site.visits, func(v *visit) bool { return v.recovering && v.Op != kernel.OpAnswer })
	if i < 0 {
		return nil
	}
	return site.visits[i : i+1]
}

// routesOf groups the visits of a site, with the most frequent route first. Of equally frequent routes the later
// route comes first, because libraries connect and prepare before they do the work.
func routesOf(visits []*visit) (routes [][]*visit) {
	type route struct {
		code   uint64
		peer   *kernel.Node
		serves *surveyedSite
	}
	index := map[route]int{}
	for _, v := range visits {
		var r route
		if v.Call != nil {
			r.code = v.Call.Code.Route
		}
		if v.Call != nil && v.Op != kernel.OpAnswer {
			r.peer = v.Call.Peer
		}
		if v.serves != nil {
			r.serves = v.serves.site
		}
		if _, ok := index[r]; !ok {
			index[r], routes = len(routes), append(routes, nil)
		}
		routes[index[r]] = append(routes[index[r]], v)
	}
	slices.Reverse(routes)
	slices.SortStableFunc(routes, func(a, b []*visit) int { return len(b) - len(a) })
	if len(routes) > mostRoutes {
		routes = append(routes[:mostRoutes], slices.Concat(routes[mostRoutes:]...))
	}
	return routes
}

// pick returns the call that a round strikes. It takes calls over.
func (typ *trialType) pick(calls []*visit, round int) *visit {
	usual := (len(calls) - 1) / 2
	if typ.needsTime {
		usual = len(calls) / 4
	}
	if round == 0 {
		return calls[usual]
	}
	others := slices.Delete(calls, usual, usual+1)
	if round%2 == 1 {
		return others[round/2]
	}
	return others[len(others)-round/2]
}

func (s *Survey) trial(typ *trialType, v *visit) Trial {
	f := Fault{
		ID:      v.trialID(typ.name),
		Kind:    typ.kind,
		Profile: typ.profile,
		Target:  Target{Nodes: []string{typ.victim.of(v).Name()}},
	}
	if typ.shape != nil {
		typ.shape(&f, s.ruleFor(typ, v), v)
	}
	if f.Profile == untilTimeout {
		f.For = s.in.outlasting(v.site.timeouts, v.at, f.For)
	}
	s.aim(&f, v)
	place := Place{Node: v.Node.Name(), Op: v.Op, Lines: []string{v.Name}}
	if v.Call != nil {
		place = placeOf(v.Site)
	}
	return Trial{Fault: f, Name: typ.name, Site: v.site.key, Place: place, Reads: s.onlyReads(v)}
}

// ruleFor returns the rule that allows a type of trial at a visit, or nil.
func (s *Survey) ruleFor(typ *trialType, v *visit) *Rule {
	if !typ.fits(v) || v.Call != nil && !typ.kind.canStrike(&v.Site) {
		return nil
	}
	victim := typ.victim.of(v)
	if typ.kind.restarts() && slices.Contains(s.in.keptUp, victim) {
		return nil
	}
	if v.Call != nil && v.Call.Peer != nil && slices.Contains(s.reliable, v.Call.Peer.Name()) && typ.kind.actsOnCall() {
		return nil
	}
	if v.Call != nil && slices.Contains(s.in.groups["clients"], v.Node) {
		if !typ.atClients || v.Op != kernel.OpRequest {
			return nil
		}
		victim = v.Call.Peer // the fault tests the server
	} else if v.Call != nil && !s.isTested(v.Node) {
		return nil
	}
	for i := range s.rules {
		if r := &s.rules[i]; r.allows(typ) && s.reaches(r.Target, victim) {
			return r
		}
	}
	return nil
}

// isTested reports whether a node's program is under test, and not a part of a ready-made service.
func (s *Survey) isTested(n *kernel.Node) bool {
	return slices.Contains(s.in.groups["servers"], n) || slices.Contains(s.in.groups["spares"], n)
}

// allows reports whether a rule permits a type of trial at any moment. A rule with a trigger, a role or a file
// does not.
func (r *Rule) allows(typ *trialType) bool {
	if r.Kind != typ.kind || len(r.Whens) > 0 || r.Target.Role != "" || r.File != "" {
		return false
	}
	allowsAll := len(r.Profiles) == 0 && r.Kind.actsOnCall()
	return typ.profile == "" || allowsAll || slices.Contains(r.Profiles, typ.profile)
}

// reaches reports whether a target can draw a node.
func (s *Survey) reaches(t Target, n *kernel.Node) bool {
	switch {
	case len(t.Nodes) > 0:
		return slices.Contains(t.Nodes, n.Name())
	case t.Pick == SameMinority:
		return slices.Contains(s.in.sameMinority(t.Group, 0), n)
	}
	return slices.Contains(s.in.groups[t.Group], n)
}
