package fault

import (
	"cmp"
	"fmt"
	"hash/fnv"
	"slices"
	"strconv"
	"time"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
	"github.com/hmdsefi/faultline/simnet/stream"
)

// Survey lists the calls that ordinary Go programs make in a run, and the named points that nodes reach. From them it
// derives the faults of a systematic search, see [Survey.Trials].
//
// Survey and [Trial] serve faultline's runner, and may change in any release.
type Survey struct {
	in           *Injector
	rules        Rules
	reliable     []string
	replicas     [][]*kernel.Node // see Survey.TreatAsEqual
	began        kernel.Time      // earlier calls are only counted
	notesLate    bool             // see Survey.Late
	ended        bool
	step         string // see Survey.BeginStep
	isSpared     bool
	stepsAreOver bool

	visits  []*visit
	sites   []*surveyedSite                // in the order of their first visits
	byCode  map[*kernel.Code]*surveyedSite // finds a site without a look at its lines
	byPoint map[string]*surveyedSite
	byKey   map[string]*surveyedSite
	counts  map[string]*int // of visits, by surveyedSite.name
	nodes   []*nodeSurvey   // by the index of the node
	spare   []visit         // for the next visits; one allocation for each would be slow

	accesses    map[*visit]fact.Access // of the requests that were decoded; nil until it is needed
	databases   map[string]bool        // the nodes that have run SQL; it is filled with accesses
	committing  map[int]bool           // the indexes of the requests that have committed a change there; likewise
	rival       Footprint              // see Survey.SetRival
	lastChanges map[string]*visit      // by step; nil until it is needed
}

// surveyedSite is an operation at some lines of a program, on whichever node.
type surveyedSite struct {
	key        string // the same in all runs of one binary
	name       string // a hash of its operation and its functions, which few edits change; sites can share it
	op         string
	stack      []kernel.Frame // nil for a point
	pattern    string         // for Trigger.Site; empty until it is needed
	visits     []*visit
	count      *int // see Survey.counts
	isPeriodic bool // see Survey.EndSteps

	timeouts []time.Duration // that were set while a request has waited for its answer, from its start
	late     *Place          // of a call in the quiet phase, if the site has no visits
}

// visit is one call of a site.
type visit struct {
	kernel.Site
	site       *surveyedSite
	index      int // in Survey.visits
	number     int // among the visits of the sites with the same name, from 1
	at         kernel.Time
	step       string
	isSpared   bool         // it gets no trial
	serves     *visit       // the latest request that its node has yet to answer, or nil
	caller     *kernel.Node // that has sent the latest request to its node, or nil
	answer     *visit       // of a request, at its peer; or nil
	recovering bool         // its node has restarted, and has not answered since

	left         time.Duration // of the fault phase; 0 in the start-up phase
	endpoint     endpoint      // of an HTTP request
	cause        *visit        // the request that its node serves, or has served last
	followsError bool          // it is the answer to a request during which a fault has made a call fail
}

// nodeSurvey is what a survey follows of a node.
type nodeSurvey struct {
	unanswered []*visit // the latest requests to it
	caller     *kernel.Node
	answeredIn int // the boot of its last answer

	asked  *visit                    // the latest request to it
	asking map[kernel.Frame]endpoint // the endpoint of the latest HTTP request from each of its lines
	failed *visit                    // the call that a fault has made fail, until the node answers
}

// mostUnanswered bounds nodeSurvey.unanswered, because many messages never get an answer.
const mostUnanswered = 16

// Survey begins a survey, which lasts until the quiet phase or [Survey.End]. Its faults are those that the rules
// allow. They spare the calls to the reliable nodes. Call [Injector.WatchCalls] before the programs start.
//
// tried are the trials that the run has. Until the first of them, the run is like the run without trials, so it has
// nothing new to list.
func (in *Injector) Survey(rules Rules, reliable []string, tried []Fault) *Survey {
	in.watch(fromPoints)
	ofGroups := rules.keep(func(r *Rule) bool { return len(r.Target.Nodes) == 0 }) // and not of a service
	in.survey = &Survey{
		in:        in,
		rules:     rules.keep(func(r *Rule) bool { return r.refines == nil || len(ofGroups.Only(r.refines...)) > 0 }),
		reliable:  reliable,
		began:     in.sys.Sim.Now(),
		notesLate: len(tried) == 0,
		byCode:    map[*kernel.Code]*surveyedSite{},
		byPoint:   map[string]*surveyedSite{},
		byKey:     map[string]*surveyedSite{},
		counts:    map[string]*int{},
	}
	if len(tried) > 0 {
		in.survey.began = max(in.survey.began, kernel.Time(tried[0].At))
	}
	return in.survey
}

// End ends the survey. s may be nil.
func (s *Survey) End() {
	if s != nil {
		s.ended = true
	}
}

func (s *Survey) node(n *kernel.Node) *nodeSurvey {
	for len(s.nodes) <= n.Index() {
		s.nodes = append(s.nodes, &nodeSurvey{answeredIn: 1})
	}
	return s.nodes[n.Index()]
}

func (s *Survey) newVisit() *visit {
	if len(s.spare) == 0 {
		s.spare = make([]visit, 128)
	}
	v := &s.spare[0]
	s.spare = s.spare[1:]
	return v
}

// add notes a call or a point, before faults strike there. s may be nil.
func (s *Survey) add(site kernel.Site) {
	if s == nil || s.ended {
		return
	}
	if !s.in.endsBeforeQuiet(0) {
		s.addLate(site)
		return
	}
	if s.in.sys.Sim.Now() < s.began {
		s.addEarly(site)
		return
	}
	routes := len(s.byCode)
	n := s.node(site.Node)
	v := s.newVisit()
	*v = visit{
		Site:       site,
		site:       s.siteOf(site),
		index:      len(s.visits),
		at:         s.in.sys.Sim.Now(),
		step:       s.step,
		isSpared:   s.isSpared,
		caller:     n.caller,
		recovering: site.Node.Boot() > n.answeredIn,
		left:       max(cmp.Or(s.in.quietAt, s.in.endAt)-s.in.sys.Sim.Now().Sub(0), 0),
	}
	*v.site.count++
	v.number = *v.site.count
	v.site.isPeriodic = s.stepsAreOver
	if isNewRoute := len(s.byCode) > routes; isNewRoute && site.Op == kernel.OpRequest {
		s.watchTimeouts(v)
	}
	if len(n.unanswered) > 0 {
		v.serves = n.unanswered[len(n.unanswered)-1]
	}
	s.visits, v.site.visits = append(s.visits, v), append(v.site.visits, v)
	s.followRequests(v)
	s.followEndpoints(v)
}

// followRequests joins requests with their answers.
func (s *Survey) followRequests(v *visit) {
	site, n := v.Site, s.node(v.Node)
	switch site.Op {
	case kernel.OpRequest:
		peer := s.node(site.Call.Peer)
		peer.unanswered = append(peer.unanswered[max(len(peer.unanswered)-mostUnanswered, 0):], v)
		peer.caller = site.Node
	case kernel.OpAnswer:
		n.answeredIn = site.Node.Boot()
		for _, request := range n.unanswered {
			if v.answers(request) {
				request.answer, v.serves = v, request
			}
		}
		n.unanswered = slices.DeleteFunc(n.unanswered, v.answers)
		if n.failed != nil && !slices.Contains(n.unanswered, n.failed.serves) {
			v.followsError, n.failed = true, nil
		}
	}
}

// noteFailure notes that a fault makes the latest call fail without an effect. s may be nil.
func (s *Survey) noteFailure(call *kernel.Call) {
	if s == nil || len(s.visits) == 0 {
		return
	}
	if v := s.visits[len(s.visits)-1]; v.Call == call && !isLookup(v) {
		s.node(v.Node).failed = v
	}
}

// addEarly keeps of a call or a point what later visits need.
func (s *Survey) addEarly(at kernel.Site) {
	*s.siteOf(at).count++
	switch at.Op {
	case kernel.OpRequest:
		s.node(at.Call.Peer).caller = at.Node
	case kernel.OpAnswer:
		s.node(at.Node).answeredIn = at.Node.Boot()
	}
}

// addLate notes a call in the quiet phase, where no fault can strike it.
func (s *Survey) addLate(at kernel.Site) {
	site := s.siteOf(at)
	if s.notesLate && len(site.visits) == 0 && site.late == nil && isHoldable(&visit{Site: at}) && s.isTested(at.Node) {
		site.late = new(placeOf(at))
	}
}

// Late returns the requests and the changes of files that only the quiet phase has reached, except at the known sites.
func (s *Survey) Late(known []string) (places []Place) {
	for _, site := range s.sites {
		if site.late != nil && !slices.Contains(known, site.key) {
			places = append(places, *site.late)
		}
	}
	return places
}

// watchTimeouts notes the timeouts that are set between a request and its answer, such as a read deadline. A fault
// strikes the request before they are pending.
func (s *Survey) watchTimeouts(v *visit) {
	before := v.Call.Timeouts()
	v.Call.Then = append(v.Call.Then, func() {
		waited := s.in.sys.Sim.Now().Sub(v.at)
		for _, left := range v.Call.Timeouts() {
			if !slices.Contains(before, waited+left) {
				v.site.timeouts = append(v.site.timeouts, waited+left)
			}
		}
	})
}

// answers reports whether a visit is on the other end of a request's connection.
func (v *visit) answers(request *visit) bool {
	own, other := v.Call.Conn.(*stream.Conn), request.Call.Conn.(*stream.Conn)
	return v.Call.Peer == request.Node && own.Origin() == other.Origin()
}

func (s *Survey) siteOf(at kernel.Site) *surveyedSite {
	if at.Call == nil {
		if s.byPoint[at.Name] == nil {
			s.byPoint[at.Name] = s.siteWith(at.Op, at.Name, nil)
		}
		return s.byPoint[at.Name]
	}
	if at.Op == kernel.OpStatement { // each pointer that a run hashes changes the order of later maps, also in old seeds
		return s.siteWith(at.Op, "", at.Call.Code.Stack)
	}
	site := s.byCode[at.Call.Code]
	if site == nil || site.op != at.Op { // the flags of an open decide its operation
		site = s.siteWith(at.Op, "", at.Call.Code.Stack)
		s.byCode[at.Call.Code] = site
	}
	return site
}

// siteWith returns the site of a point or of some lines, and adds it if it is new.
func (s *Survey) siteWith(op, point string, stack []kernel.Frame) *surveyedSite {
	functions, lines := op+" "+point, ""
	for _, f := range stack {
		functions += " " + f.Function
		lines += " " + f.File + ":" + strconv.Itoa(f.Line)
	}
	key := hashOf(functions + lines)
	if site := s.byKey[key]; site != nil {
		return site
	}
	name := hashOf(functions)[:6]
	if s.counts[name] == nil {
		s.counts[name] = new(int)
	}
	site := &surveyedSite{key: key, name: name, op: op, stack: stack, count: s.counts[name]}
	s.byKey[key], s.sites = site, append(s.sites, site)
	return site
}

func hashOf(text string) string {
	h := fnv.New64a()
	_, _ = h.Write([]byte(text)) // it cannot fail
	return fmt.Sprintf("%016x", h.Sum64())
}

// aim sets the trigger and the time with which a fault fires at a visit. The time lies halfway between the previous
// match and the visit, so the fault still finds the call if shrinking or an edit moves it a little.
func (s *Survey) aim(f *Fault, v *visit) {
	f.When.Node, f.At = v.Node.Name(), s.began.Sub(0)
	if v.Call == nil {
		f.When.Point = v.Name
	} else {
		f.When.Op, f.When.Site = v.Op, s.patternOf(v.site)
	}
	p := s.in.newPlanned(*f)
	for _, earlier := range slices.Backward(s.visits[:v.index]) {
		switch {
		case earlier.Node != v.Node || earlier.Op != v.Op || !p.waitsFor(&earlier.Site):
		case earlier.at == v.at:
			f.When.Nth = max(f.When.Nth, 1) + 1
		default:
			f.At = v.at.Sub(0) - v.at.Sub(earlier.at)/2
			if round := f.At.Truncate(time.Millisecond); round > earlier.at.Sub(0) {
				f.At = round
			}
			return
		}
	}
}

func (s *Survey) patternOf(site *surveyedSite) string {
	if site.pattern == "" {
		var others [][]kernel.Frame
		for _, other := range s.sites {
			if other.op == site.op && *other.count > 0 {
				others = append(others, other.stack)
			}
		}
		site.pattern = spellSite(site.stack, others)
	}
	return site.pattern
}
