package fault

import (
	"time"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simdisk"
)

// trialType is a fault that the search tries at each site where it fits.
type trialType struct {
	name      string
	kind      Kind
	profile   string
	victim    victim
	fits      func(v *visit) bool
	shape     func(f *Fault, r *Rule, v *visit) // sets its length and its strength; may be nil
	atClients bool                              // it also strikes the requests of the test's clients
	needsTime bool                              // it strikes an early call, so that timeouts can fire
	perPeer   bool                              // it strikes only the first call of a site to each peer
	outlasts  bool                              // it lasts longer than its rule says, which only the rules of this package allow
	followsUp bool                              // it completes the fault that the run already has, so it also strikes a site that is known
}

// basicTypes is how many of the trial types every site gets first, so that a small budget has a loss, a delay
// and a crash.
const basicTypes = 3

// trialTypes lists the faults of the search. After the basic types come the faults of one call, of a process, and of
// a machine.
var trialTypes = []trialType{
	{name: "lose-answer", kind: LoseAnswer, fits: hasAnswer, atClients: true},
	{name: "hold-long", kind: HoldCall, fits: isHoldable, shape: holdLong, atClients: true, needsTime: true},
	{name: "kill", kind: Kill, fits: hasEffect, shape: downFor(briefly)},

	{name: "hold", kind: HoldCall, fits: isHoldable, shape: holdBriefly},
	{name: "hold-result", kind: HoldCall, fits: hasResult, shape: holdResult},
	{name: "hold-lookup", kind: HoldCall, fits: isLookup, shape: holdBriefly},
	{name: "hold-lookup-long", kind: HoldCall, fits: isLookup, shape: holdLongest, needsTime: true},
	{name: "cut-answer", kind: CutAnswer, fits: hasLongAnswer, shape: cutInHalf},
	{name: "cut-body", kind: CutAnswer, fits: isFramedHTTP},
	{name: "cut-request", kind: CutRequest, fits: isLongRequest, shape: cutInHalf, atClients: true},
	{name: "try-later", kind: TryLater, profile: "503", fits: isCall},
	{name: "too-many-requests", kind: TryLater, profile: "429", fits: isHTTP},
	{name: "no-answer", kind: NoAnswer, fits: isAnswered, needsTime: true},
	{name: "no-space", kind: FileError, profile: noSpace, fits: needsSpace},
	{name: "io-error", kind: FileError, profile: ioError, fits: isCall},
	{name: "hang-up", kind: HangUp, fits: isForCaller},
	{name: "hang-up-early", kind: HangUp, victim: itsPeer, fits: takesTime, shape: afterSixths(1), atClients: true},
	{name: "hang-up-midway", kind: HangUp, victim: itsPeer, fits: takesTime, shape: afterSixths(3), atClients: true},
	{name: "hang-up-late", kind: HangUp, victim: itsPeer, fits: takesTime, shape: afterSixths(5), atClients: true},
	{name: "terminate", kind: Terminate, fits: canShutDown, shape: downFor(briefly), needsTime: true},
	{name: "kill-once-answered", kind: Kill, fits: racesWithAnswer, shape: letAnswerPass},
	{name: "kill-caller", kind: Kill, victim: itsCaller, fits: isPointForCaller, shape: downFor(briefly)},
	{name: "pause", kind: Pause, fits: hasEffect, shape: downFor(3 * sec), needsTime: true},
	{name: "kill-peer", kind: Kill, victim: itsPeer, fits: isRequest, shape: downFor(sec)},
	{name: "kill-peer-long", kind: Kill, victim: itsPeer, fits: isEarlyRequest, shape: untilQuiet, perPeer: true, outlasts: true},
	{name: "power-loss", kind: PowerLoss, fits: hasEffect, shape: cutPower},
	{name: "power-loss-peer", kind: PowerLoss, victim: itsPeer, fits: isAnsweredRequest, shape: restartAfter},
	{name: "power-loss-torn", kind: PowerLoss, profile: "torn", fits: isFileChange, shape: cutPower},
	{name: "power-loss-subset", kind: PowerLoss, profile: "keep-subset", fits: isFileChange, shape: cutPower},

	{name: "kill-after-error", kind: Kill, fits: hidesError, shape: restartAfter, followsUp: true},
	{name: "terminate-after-error", kind: Terminate, fits: hidesErrorEarly, shape: restartAfter, followsUp: true},
}

// victim says which node a trial hits.
type victim uint8

const (
	theNode   victim = iota // that is at the site
	itsPeer                 // at the other end of the connection
	itsCaller               // that has sent the latest request to the node
)

func (w victim) of(v *visit) *kernel.Node {
	switch w {
	case itsPeer:
		return v.Call.Peer
	case itsCaller:
		return v.caller
	}
	return v.Node
}

func isCall(v *visit) bool            { return v.Call != nil }
func isHTTP(v *visit) bool            { return v.Op == kernel.OpHTTP }
func isOfHTTP(v *visit) bool          { return v.endpoint != endpoint{} }
func isFramedHTTP(v *visit) bool      { return isHTTP(v) && v.Call.IsFramed }
func isRequest(v *visit) bool         { return v.Op == kernel.OpRequest }
func isLongRequest(v *visit) bool     { return isRequest(v) && v.Call.Sent.Bytes > 1 }
func isAnswered(v *visit) bool        { return isCall(v) && v.Call.Received.Bytes > 0 }
func isAnsweredRequest(v *visit) bool { return isRequest(v) && isAnswered(v) }
func hasAnswer(v *visit) bool         { return isAnsweredRequest(v) || v.Op == kernel.OpAnswer }
func hasLongAnswer(v *visit) bool     { return isRequest(v) && v.Call.Received.Bytes > 1 }
func hasResult(v *visit) bool         { return isAnsweredRequest(v) || v.Op == simdisk.Read.String() }
func isFileChange(v *visit) bool      { return isCall(v) && changesFile(&v.Site) }
func isHoldable(v *visit) bool        { return isRequest(v) || isFileChange(v) }
func isForCaller(v *visit) bool       { return isHoldable(v) && v.caller != nil }
func isPointForCaller(v *visit) bool  { return !isCall(v) && v.caller != nil }

// hasEffect reports whether a visit changes something that outlives its process. A crash at any other call is like a
// crash at the next such visit.
func hasEffect(v *visit) bool { return !isCall(v) || isHoldable(v) || v.Op == kernel.OpAnswer }

// isLookup reports whether a visit looks for a file or reads a directory, which others can change just before.
func isLookup(v *visit) bool {
	return v.Op == simdisk.Stat.String() || v.Op == simdisk.Open.String() || v.Op == simdisk.ReadDir.String()
}

// canShutDown reports whether SIGTERM at a visit leaves the process as much time as a random fault would.
func canShutDown(v *visit) bool {
	return hasEffect(v) && v.left > timeToShutDown(DefaultGrace, v.at.Sub(0)+v.left)
}

// isEarlyRequest reports whether a peer can stay down for longer than in any random fault.
func isEarlyRequest(v *visit) bool { return isRequest(v) && v.left > 3*sec }

// closeToAnswer is how far a stall or the network can move an answer against a call.
const closeToAnswer = 50 * ms

// racesWithAnswer reports whether a call in the background comes at about the time of its node's answer. Whether the
// answer outruns a plain kill there is then up to the seed.
func racesWithAnswer(v *visit) bool {
	if !isHoldable(v) || v.left == 0 || v.cause == nil || v.cause.answer == nil {
		return false
	}
	answer := v.cause.answer
	return answer.at.Sub(v.at).Abs() < closeToAnswer && outermostFunction(v) != outermostFunction(answer)
}

// outermostFunction returns the first line of the user's outermost function on the stack of a call.
func outermostFunction(v *visit) kernel.Frame {
	f := v.Call.Code.Stack[len(v.Call.Code.Stack)-1]
	return kernel.Frame{File: f.File, Line: f.Line - f.Offset}
}

func letAnswerPass(f *Fault, r *Rule, v *visit) {
	downFor(briefly)(f, r, v)
	f.Amount = 2 * closeToAnswer
}

// hidesError reports whether an answer follows a call that a fault has made fail, and does not say so.
func hidesError(v *visit) bool {
	const leastErrorStatus = 400
	return v.followsError && v.Call.Sent.Status < leastErrorStatus
}

func hidesErrorEarly(v *visit) bool { return hidesError(v) && canShutDown(v) }

func needsSpace(v *visit) bool {
	return isFileChange(v) && v.Op != simdisk.Remove.String()
}

// takesTime reports whether time has passed while the peer has served a request.
func takesTime(v *visit) bool { return v.answer != nil && v.answer.at > max(v.answer.Call.Asked, v.at) }

func holdBriefly(f *Fault, r *Rule, _ *visit) { f.For = r.For.Min }
func holdLongest(f *Fault, r *Rule, _ *visit) { f.For = r.For.Max }
func untilQuiet(f *Fault, _ *Rule, v *visit)  { f.For = v.left.Truncate(ms) }
func holdResult(f *Fault, r *Rule, _ *visit)  { f.For, f.When.After = r.For.Min, true }
func holdLong(f *Fault, r *Rule, _ *visit)    { f.For, f.Profile = r.For.Max, untilTimeout }

// cutInHalf ends a message in the middle of its body, or of its header if it has no body.
func cutInHalf(f *Fault, _ *Rule, v *visit) {
	message := v.Call.Received
	if f.Kind == CutRequest {
		message = v.Call.Sent
	}
	if message.Head == message.Bytes {
		message.Head = 0
	}
	f.Count = min(int64(message.Head+message.Bytes)/2, mostCount(f.Kind))
}

// afterSixths delays a fault until the peer has spent a part of its time on a request. A server can work for a while
// without any call.
func afterSixths(n int) func(*Fault, *Rule, *visit) {
	return func(f *Fault, _ *Rule, v *visit) {
		arrived := max(v.answer.Call.Asked, v.at)
		f.Amount = (arrived.Sub(v.at) + v.answer.at.Sub(arrived)*time.Duration(n)/6).Truncate(time.Microsecond)
	}
}

// briefly is how long a crashed node is down, so that its callers' retries reach the new process.
const briefly = 100 * ms

// downFor gives a fault the length within its rule that is closest to d, and by default the rule's first profile.
func downFor(d time.Duration) func(*Fault, *Rule, *visit) {
	return func(f *Fault, r *Rule, _ *visit) {
		f.For, f.Grace = min(max(d, r.For.Min), r.For.Max), r.Grace
		if f.Profile == "" && len(r.Profiles) > 0 {
			f.Profile = r.Profiles[0]
		}
	}
}

// cutPower cuts the power after an answer or a change of a file, when most is promised and not yet durable. It does so
// before a request, so that the peer keeps the session and its locks.
func cutPower(f *Fault, r *Rule, v *visit) {
	downFor(briefly)(f, r, v)
	f.When.After = isCall(v) && !isRequest(v)
}

// restartAfter takes a node down briefly when the call is over.
func restartAfter(f *Fault, r *Rule, v *visit) {
	downFor(briefly)(f, r, v)
	f.When.After = true
}
