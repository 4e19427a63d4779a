package fault

import (
	"fmt"
	"hash/fnv"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simnet/stream"
)

// Survey lists the calls that ordinary Go programs make in a run, and the named points that nodes reach. From them it
// derives the faults of a systematic search, see [Survey.Trials].
//
// Survey and [Trial] serve faultline's runner, and may change in any release.
type Survey struct {
	in       *Injector
	rules    Rules
	reliable []string
	began    kernel.Time
	ended    bool

	visits []*visit
	sites  []*surveyedSite // in the order of their first visits
	byCode map[siteCode]*surveyedSite
	byKey  map[string]*surveyedSite
	counts map[string]int // of visits, by surveyedSite.name
	nodes  map[*kernel.Node]*nodeSurvey
}

// surveyedSite is an operation at some lines of a program, on whichever node.
type surveyedSite struct {
	key     string // the same in all runs of one binary
	name    string // a hash of its operation and its functions, which few edits change; sites can share it
	op      string
	stack   []kernel.Frame // nil for a point
	pattern string         // for Trigger.Site; empty until it is needed
	visits  []*visit
}

// siteCode finds a site without a look at its lines.
type siteCode struct {
	op, point string
	code      *kernel.Code
}

// visit is one call of a site.
type visit struct {
	kernel.Site
	site       *surveyedSite
	index      int // in Survey.visits
	number     int // among the visits of the sites with the same name, from 1
	at         kernel.Time
	serves     *visit       // the latest request that its node has yet to answer, or nil
	caller     *kernel.Node // that has sent the latest request to its node, or nil
	answer     *visit       // of a request, at its peer; or nil
	recovering bool         // its node has restarted, and has not answered since
}

// nodeSurvey is what a survey follows of a node.
type nodeSurvey struct {
	unanswered []*visit // the latest requests to it
	caller     *kernel.Node
	answeredIn int // the boot of its last answer
}

// mostUnanswered bounds nodeSurvey.unanswered, because many messages never get an answer.
const mostUnanswered = 16

// Survey begins a survey, which lasts until the quiet phase or [Survey.End]. Its faults are those that the rules
// allow. They spare the calls to the reliable nodes. Call [Injector.WatchCalls] before the programs start.
func (in *Injector) Survey(rules Rules, reliable []string) *Survey {
	in.watch(fromPoints)
	ofGroups := rules.keep(func(r *Rule) bool { return len(r.Target.Nodes) == 0 }) // and not of a service
	in.survey = &Survey{
		in:       in,
		rules:    rules.keep(func(r *Rule) bool { return r.refines == nil || len(ofGroups.Only(r.refines...)) > 0 }),
		reliable: reliable,
		began:    in.sys.Sim.Now(),
		byCode:   map[siteCode]*surveyedSite{},
		byKey:    map[string]*surveyedSite{},
		counts:   map[string]int{},
		nodes:    map[*kernel.Node]*nodeSurvey{},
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
	if s.nodes[n] == nil {
		s.nodes[n] = &nodeSurvey{answeredIn: 1}
	}
	return s.nodes[n]
}

// add notes a call or a point, before faults strike there. s may be nil.
func (s *Survey) add(site kernel.Site) {
	if s == nil || s.ended || !s.in.endsBeforeQuiet(0) {
		return
	}
	n := s.node(site.Node)
	v := &visit{
		Site:       site,
		site:       s.siteOf(site),
		index:      len(s.visits),
		at:         s.in.sys.Sim.Now(),
		caller:     n.caller,
		recovering: site.Node.Boot() > n.answeredIn,
	}
	s.counts[v.site.name]++
	v.number = s.counts[v.site.name]
	if len(n.unanswered) > 0 {
		v.serves = n.unanswered[len(n.unanswered)-1]
	}
	s.visits, v.site.visits = append(s.visits, v), append(v.site.visits, v)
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
	}
}

// answers reports whether a visit is on the other end of a request's connection.
func (v *visit) answers(request *visit) bool {
	own, other := v.Call.Conn.(*stream.Conn), request.Call.Conn.(*stream.Conn)
	return v.Call.Peer == request.Node && own.Origin() == other.Origin()
}

func (s *Survey) siteOf(at kernel.Site) *surveyedSite {
	id, stack := siteCode{op: at.Op, point: at.Name}, []kernel.Frame(nil)
	if at.Call != nil {
		id, stack = siteCode{op: at.Op, code: at.Call.Code}, at.Call.Code.Stack
	}
	if site := s.byCode[id]; site != nil {
		return site
	}
	key := hashOf(fmt.Sprintf("%s %s %#v", id.op, id.point, stack))
	if s.byKey[key] == nil {
		functions := id.op + " " + id.point
		for _, f := range stack {
			functions += " " + f.Function
		}
		s.byKey[key] = &surveyedSite{key: key, name: hashOf(functions)[:6], op: at.Op, stack: stack}
		s.sites = append(s.sites, s.byKey[key])
	}
	s.byCode[id] = s.byKey[key]
	return s.byKey[key]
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
			if other.op == site.op {
				others = append(others, other.stack)
			}
		}
		site.pattern = spellSite(site.stack, others)
	}
	return site.pattern
}
