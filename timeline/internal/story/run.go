package story

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
	"github.com/hmdsefi/faultline/timeline/internal/mention"
	"github.com/hmdsefi/faultline/timeline/internal/phrase"
)

// run is what has happened in one run. A [reader] fills it in.
type run struct {
	a       *artifact.Artifact
	shrunk  bool
	values  map[string]bool // the values in the failure's message
	entries []*entry
	nodes   map[string]*actorState
	failing *flow // the flow in which the run failed

	fired   []*firing
	kept    []string // the IDs of the faults that the shrunk run has too
	strays  []*entry // the messages whose fate no fault explains
	quietAt *entry   // the beginning of the quiet phase
	losses  []keyLoss
	roles   []roleChange
	upgrade *entry // where the last node gets the new release; may be nil

	switches []*entry        // the unusual decisions of the scheduler
	deadlock []fact.LockWait // the waits with which the run has failed
	waits    []fact.LockWait // the waits of the deadlock that have no entry

	pending  []*entry // the requests whose response has not arrived
	sessions map[sessionKey]*session
	spoken   map[route]bool                // the links whose protocol is decoded
	closed   recent[fact.Connection, bool] // the connections that their dialer has closed

	scenarioRun
}

// scenarioRun is what only the run of a scenario has.
type scenarioRun struct {
	looks        []*flow
	preparedAt   artifact.Duration // see run.isAside
	blamesSteps  bool              // the client has failed a check that names some of its steps
	blamedTables []string          // the tables that those steps have changed
	fileReads    []*entry          // only the story of a race has such steps
	probes       []int             // the order of each clean restart, see clientReader.dropProbes
	needsProbes  bool              // see Options.NeedsRestart
	isFinding    bool              // see Options.IsScenario

	isRace, isTrial bool // its schedule has [raceChoice] or [trialChoice]
}

// newRun returns a run without entries. failure is as for [read].
func newRun(a *artifact.Artifact, failure *artifact.Failure, o Options) *run {
	rn := &run{
		a:           a,
		shrunk:      a.Report.Variant == artifact.ShrunkVariant || o.Passing != nil,
		nodes:       map[string]*actorState{},
		kept:        o.Kept,
		sessions:    map[sessionKey]*session{},
		spoken:      map[route]bool{},
		scenarioRun: scenarioRun{needsProbes: o.NeedsRestart, isFinding: o.IsScenario},
	}
	rn.isRace, rn.isTrial = rn.hasChoice(raceChoice), rn.hasChoice(trialChoice)
	for _, g := range a.Report.Groups {
		for _, name := range g.Nodes {
			rn.node(name).client = rn.node(name).client || g.Name == "clients"
		}
	}
	if a.Report.Failure != nil {
		rn.deadlock = lockWaitsOf(a)
		rn.waits = slices.Clone(rn.deadlock)
	}
	if failure != nil {
		rn.values = mention.Values(mailDomain.ReplaceAllString(withoutStacks(failure), ""))
		for name := range rn.nodes {
			delete(rn.values, name)
		}
	}
	return rn
}

// mailDomain matches the domain of a mail address, which all addresses of a test tend to share.
var mailDomain = regexp.MustCompile(`@[\w.-]+`)

// actorState is what the story follows of a node.
type actorState struct {
	client, database bool
	last             *flow  // of its last event
	boot             *entry // its last boot after a crash
	down             *entry // its last crash or exit
	crashed          int    // order of that entry, also after the next boot
	troubled         *entry // last fault that hit it since it started
	signaled, exited bool
	succeeded        bool    // it has exited with code 0
	serving          bool    // it has got a request since it started
	calls            []*call // operations in progress
	disk             diskState
	output           outputState
}

func (rn *run) node(name string) *actorState {
	if rn.nodes[name] == nil {
		rn.nodes[name] = &actorState{output: outputState{banners: map[string]int{}}}
	}
	return rn.nodes[name]
}

// end returns when the run has failed or ended.
func (rn *run) end() artifact.Duration {
	if f := rn.a.Report.Failure; f != nil {
		return f.Time
	}
	return rn.a.Report.Run.Time
}

// isCut reports whether the trace ends before the failure. It then says nothing about who waits at the end.
func (rn *run) isCut() bool {
	f := rn.a.Report.Failure
	return f != nil && f.Kind == "limit" && rn.a.Report.Run.Events < f.Event
}

// insert adds an entry that has no record, after the entries of its time.
func (rn *run) insert(e *entry) {
	i, _ := slices.BinarySearchFunc(rn.entries, e.Time+1, func(e *entry, t artifact.Duration) int { return cmp.Compare(e.Time, t) })
	rn.entries = slices.Insert(rn.entries, i, e)
}

// where returns the entries that fit, in order.
func (rn *run) where(fits func(*entry) bool) (list []*entry) {
	for _, e := range rn.entries {
		if fits(e) {
			list = append(list, e)
		}
	}
	return list
}

// latestFirst is where in reverse.
func (rn *run) latestFirst(fits func(*entry) bool) []*entry {
	list := rn.where(fits)
	slices.Reverse(list)
	return list
}

// inFlowsOf returns the steps in the flows of some entries, the nearest to such an entry first.
func (rn *run) inFlowsOf(entries []*entry, fits func(*entry) bool) []*entry {
	centers := map[*flow]*entry{}
	for _, e := range entries {
		if e.flow != nil && centers[e.flow] == nil {
			centers[e.flow] = e
		}
	}
	list := rn.where(func(e *entry) bool { return centers[e.flow] != nil && fits(e) })
	distance := func(e *entry) int { return max(e.order-centers[e.flow].order, centers[e.flow].order-e.order) }
	slices.SortStableFunc(list, func(a, b *entry) int { return distance(a) - distance(b) })
	return list
}

func (rn *run) failsLiveness() bool {
	kind := cmp.Or(rn.a.Report.Failure, &artifact.Failure{}).Kind
	return kind == "liveness" || kind == "read-back"
}

func (rn *run) isScenario() bool { return len(rn.looks) > 0 || rn.blamesSteps }

// nameOf returns what a story calls a node. The client of a scenario keeps its stored name if
// another node is called "client".
func (rn *run) nameOf(node string) string {
	isOfScenario := rn.isFinding || rn.isScenario()
	if node == phrase.ScenarioClient && isOfScenario && rn.nodes[phrase.ShownClient] == nil {
		return phrase.ShownClient
	}
	return node
}

func (rn *run) failsOnClient() bool {
	f := rn.a.Report.Failure
	return f != nil && f.Node == phrase.ScenarioClient && f.Kind == "user"
}

// namesStep reports whether the name of a check has the name of an operation.
func namesStep(check string, operation *flow) bool {
	return strings.Contains(" "+check, " "+operation.function+" ")
}

// needsRestart reports whether the client has seen the failure only after it has restarted the servers.
func (rn *run) needsRestart() bool {
	mayNeed := !rn.failsOnClient() || strings.Contains(rn.a.Report.Failure.Message, "restarted with SIGTERM")
	return len(rn.probes) > 0 && (rn.needsProbes || mayNeed)
}

// These choices are in the schedule of a run in which a scenario lets requests or jobs overlap, or sends its
// requests in another special way.
const raceChoice, trialChoice = "setup/two steps at once", "setup/trial of a scenario"

func (rn *run) hasChoice(point string) bool {
	isIt := func(c kernel.Choice) bool { return c.Point == point }
	return rn.a.Schedule != nil && slices.ContainsFunc(rn.a.Schedule.Choices, isIt)
}

// isHandling reports whether a flow on a node is the work of a server for a client.
func (rn *run) isHandling(node string, f *flow) bool {
	return f != nil && f.served && !rn.node(node).client
}

// isCallOfServer reports whether a step is a call that known lines of a server have made.
func (rn *run) isCallOfServer(e *entry) bool {
	return len(e.lines) > 0 && e.Kind != artifact.StepResponse && !e.standsAlone() && !rn.node(e.Node).client
}
