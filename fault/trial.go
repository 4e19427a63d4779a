package fault

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/kernel"
)

// Trial is one fault at one call of a site. The run that was surveyed reaches that call again if it gets the fault.
type Trial struct {
	Fault Fault  // its ID names the trial, such as "kill.3fa2c1.7"
	Name  string // of the type of trial, such as "kill" or "hold-long"
	Site  string // identifies the site in all runs of one binary
	Step  string // of a scenario; may be empty
	Place Place  // of the call; a named point has its name in place of lines
	// Ends is when the fault is over, if it strikes that call.
	Ends time.Duration
	// Rank orders the trials of a search. The main route of every site comes before other routes, and mild faults
	// come before harsh faults.
	Rank int
	// IsLikely says that the trial belongs to the first round of a scenario. See [Survey.Ranked] and [Survey.Holds].
	IsLikely bool `json:",omitempty"`
	// FollowsUp says that the trial completes the fault of the surveyed run. Its site may have had other trials.
	FollowsUp bool
	// Reads says that the call is known to change nothing. Only a run with a full trace knows that of a request.
	Reads bool
	// CompletesStep says that the call is a step's last change, such as its commit, or its answer.
	CompletesStep bool `json:",omitempty"`
	// Suspect stands for the fault and for the code that it tests in a step. It is empty if no code stands out.
	Suspect string `json:",omitempty"`
}

// mostRoutes is how many routes of a site get trials of their own. The calls of rarer routes count as one route.
const mostRoutes = 8

// Trials returns the faults to try after a survey, except at the known sites.
//
// The calls of a site can take different routes: through a library, to different peers, or for different requests.
// Round 0 strikes one call of each route, with each fault that fits. Round 1 strikes the first call, round 2 the last
// call, and later rounds the others. more reports whether a later round has calls.
func (s *Survey) Trials(round int, known []string) (trials []Trial, more bool) {
	isAllowed := s.allowedTypes()
	for _, site := range s.sites {
		key, visits, crashesOnly := site.key, site.visits, false
		if slices.Contains(known, key) { // after a restart, the same lines meet another state
			key, crashesOnly = key+"/recovery", true
			if visits = site.firstInRecovery(); slices.Contains(known, key) {
				continue
			}
		}
		for _, ofStep := range byStep(visits) {
			added, hasMore := s.trialsAt(key, ofStep, round, func(order int) bool {
				typ := &trialTypes[order]
				return isAllowed[order] && !typ.followsUp && (!crashesOnly || typ.kind.restarts() && typ.victim == theNode)
			})
			trials, more = append(trials, added...), more || hasMore
		}
	}
	if round == 0 {
		trials = append(trials, s.followUps()...)
	}
	return trials, more
}

// trialsAt is [Survey.Trials] for some visits of one site. isWanted selects among the trialTypes.
func (s *Survey) trialsAt(key string, visits []*visit, round int, isWanted func(order int) bool) (trials []Trial, more bool) {
	var calls []*visit
	routes := s.routesOf(visits)
	for order, typ := range trialTypes {
		if !isWanted(order) {
			continue
		}
		order = max(order, basicTypes-1)
		rank, routes := order, routes
		if typ.perPeer {
			routes = s.firstToEachPeer(visits)
		}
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
	return trials, more
}

// followUps returns the trials that complete the fault of the run. Each visit gets the first type that is allowed.
func (s *Survey) followUps() (trials []Trial) {
	for _, v := range s.visits {
		for i := range trialTypes {
			if typ := &trialTypes[i]; typ.followsUp && s.ruleFor(typ, v) != nil {
				trial := s.trial(typ, v)
				trial.FollowsUp = true
				trials = append(trials, trial)
				break
			}
		}
	}
	return trials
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

// route is one way in which the calls of a site differ.
type route struct {
	code   uint64
	peer   *kernel.Node
	serves *surveyedSite
}

func (s *Survey) routeOf(v *visit) (r route) {
	if v.Call != nil {
		r.code = v.Call.Code.Route
	}
	if v.Call != nil && v.Op != kernel.OpAnswer {
		r.peer = s.standIn(v.Node, v.Call.Peer)
	}
	if v.serves != nil {
		r.serves = v.serves.site
	}
	return r
}

// TreatAsEqual says that some servers are equal replicas. The calls among them then take one route. s may be nil.
func (s *Survey) TreatAsEqual(replicas []*kernel.Node) {
	if s != nil {
		s.replicas = append(s.replicas, replicas)
	}
}

// standIn returns one node for all peers that are replicas of a caller, and any other peer itself.
func (s *Survey) standIn(caller, peer *kernel.Node) *kernel.Node {
	for _, equal := range s.replicas {
		if slices.Contains(equal, caller) && slices.Contains(equal, peer) {
			return equal[0]
		}
	}
	return peer
}

// routesOf groups the visits of a site, with the main route first.
func (s *Survey) routesOf(visits []*visit) (routes [][]*visit) {
	for _, group := range groupBy(visits, mostRoutes, s.routeOf) {
		routes = append(routes, byEndpoints(group)...)
	}
	return routes
}

// firstToEachPeer returns a route with one visit for each peer.
func (s *Survey) firstToEachPeer(visits []*visit) [][]*visit {
	routes := groupBy(visits, mostRoutes, func(v *visit) *kernel.Node { return s.routeOf(v).peer })
	for i := range routes {
		routes[i] = routes[i][:1]
	}
	return routes
}

// groupBy groups visits, with the largest group first. Of equally large groups the later group comes first, because
// libraries connect and prepare before they do the work. The groups beyond most become one group.
func groupBy[K comparable](visits []*visit, most int, keyOf func(*visit) K) (groups [][]*visit) {
	index := map[K]int{}
	for _, v := range visits {
		key := keyOf(v)
		if _, ok := index[key]; !ok {
			index[key], groups = len(groups), append(groups, nil)
		}
		groups[index[key]] = append(groups[index[key]], v)
	}
	slices.Reverse(groups)
	slices.SortStableFunc(groups, func(a, b []*visit) int { return len(b) - len(a) })
	if len(groups) > most {
		groups = append(groups[:most], slices.Concat(groups[most:]...))
	}
	return groups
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
	return Trial{
		Fault:         f,
		Name:          typ.name,
		Site:          v.site.key,
		Step:          v.step,
		Place:         place,
		Ends:          v.at.Sub(0) + f.Grace + f.For,
		Reads:         s.onlyReads(v),
		CompletesStep: s.completesStep(v),
		Suspect:       s.suspectOf(typ.kind, v),
	}
}

// ruleFor returns the rule that allows a type of trial at a visit, or nil.
func (s *Survey) ruleFor(typ *trialType, v *visit) *Rule {
	if v.isSpared || !typ.fits(v) || v.Call != nil && !typ.kind.canStrike(&v.Site) {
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
		if r := &s.rules[i]; r.allows(typ) && s.in.reaches(r.Target, victim) && (!r.onlyHTTP || isOfHTTP(v)) {
			return r
		}
	}
	return nil
}

// IsTested reports whether a node's program is under test, and not a client or a part of a ready-made service.
// Like [Survey], it may change in any release.
func (in *Injector) IsTested(n *kernel.Node) bool {
	return slices.Contains(in.groups["servers"], n) || slices.Contains(in.groups["spares"], n)
}

func (s *Survey) isTested(n *kernel.Node) bool { return s.in.IsTested(n) }

// allows reports whether a rule permits a type of trial at any moment. A rule with a trigger, a role or a file
// does not.
func (r *Rule) allows(typ *trialType) bool {
	if r.Kind != typ.kind || len(r.Whens) > 0 || r.Target.Role != "" || r.File != "" {
		return false
	}
	if typ.outlasts && (!r.mayBeOutlasted() || r.For.Max == 0) {
		return false
	}
	allowsAll := len(r.Profiles) == 0 && r.Kind.actsOnCall()
	return typ.profile == "" || allowsAll || slices.Contains(r.Profiles, typ.profile)
}

// reaches reports whether a target can draw a node.
func (in *Injector) reaches(t Target, n *kernel.Node) bool {
	switch {
	case len(t.Nodes) > 0:
		return slices.Contains(t.Nodes, n.Name())
	case t.Pick == SameMinority:
		return slices.Contains(in.sameMinority(t.Group, 0), n)
	}
	return slices.Contains(in.groups[t.Group], n)
}
