package judge

import (
	"fmt"
	"slices"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/scenario/internal/state"
)

// tolerance is a deviation from the three rules that a correct service can show.
type tolerance uint8

const (
	askedToRetry tolerance = iota
	bothSucceed
	laterState
	mixedOrders
	refusedBeforeJob
	deadlineHasPassed
	spoiledPreparation
	needsFailedJob
	lostResponse
	backgroundStage
	readSkew
	stageOfStep
	partlyRemoved
	emptyCollection
	fallback
	repairedByRetry
	repairedByJob
	jobSkipsARun
	staleUntilExpiry
	wrongUntilExpiry
	variesWithoutFaults
	overtakesBackgroundWork
	changesEarly
	cleansUpAtStart
	timeMovesAtRestart
	fileError
	lateRecovery
	circuitBreaker
	unfinishedJob
	quota
	starvesUntilTimeout
	unconfirmedLeak
	turnedAwayAtShutdown
	eventsAroundBreak
	eventBesideSnapshot
	waitsForSubscriber
	subscriptionExpires
	streamBreaks
	lateStepFails
	exitsDuringUpgrade
	migratesInBackground
	releaseFailsAlone
	oldReleaseIgnoresInput
	newField
	renumbered
	unknownToOldRelease
)

// Severity says how a pass reports a tolerance that it has needed.
type Severity string

// The severities.
const (
	Note    Severity = "note"    // Only go test -v shows it.
	Warning Severity = "warning" // It may be a bug.
)

const adviceOnDeadlines = "unless that is intended, exempt the stream from deadlines such as http.Server.WriteTimeout"

// tolerances is the table of all tolerances. Each row says what a correct service may do, and why. The manual links here.
var tolerances = [...]struct {
	severity Severity
	format   string
}{
	// Responses
	askedToRetry: {
		// A request in a race is told to try later, gets an error of unknown class, or gets another refusal than in
		// some order.
		// Why: The client can try again, or is refused anyway.
		severity: Note,
		format:   "%s can get %s, and the state is right",
	},
	bothSucceed: {
		// Both steps of a race succeed, although each order refuses one, and the state fits both orders.
		// Why: Two deletions of one item do no harm.
		severity: Note,
		format: "%s can both succeed, unlike in either order, and the state is right; if only one may " +
			"succeed, use Once or Refused",
	},
	laterState: {
		// The response to a racing step differs from both orders, but has neither foreign data nor an unstored ID.
		// Why: Handlers reread after their commit.
		severity: Note,
		format:   "%v can differ from both orders of %s; that counts as a later state",
	},
	mixedOrders: {
		// Each response of a race fits an order, but no order fits both responses. For example, two increments return
		// the same count.
		// Why: Handlers read outside of their transaction. Save demands that two values differ.
		severity: Note,
		format:   "%s can get the responses of two different orders; if a value must be unique, Save it",
	},
	refusedBeforeJob: {
		// A step is refused in both orders with a job.
		// Why: The step has expired before the job is due.
		severity: Note,
		format:   "%s may be no real race, because the step gets %s by the time that the job runs",
	},
	deadlineHasPassed: {
		// A step ends differently after a fault, as it does when it comes late.
		// Why: Codes, holds and bans expire.
		severity: Note,
		format:   "%s gets another response after a while, also without faults",
	},
	spoiledPreparation: {
		// A fault leaves a Prepare step half done.
		// Why: The test has excluded that step.
		severity: Note,
		format:   "a fault has spoiled the preparation %s, so the later states were not checked",
	},
	needsFailedJob: {
		// A step keeps failing after a value of Allow.
		// Why: The step may need the job that has failed.
		severity: Note,
		format:   "%s can keep failing after a value that Allow permits",
	},
	lostResponse: {
		// A read needs a value from a lost response.
		// Why: The client cannot send that read.
		severity: Note,
		format:   "%s could not be read after %s had lost its response",
	},

	// Single reads
	backgroundStage: {
		// A read during background work shows a state in between.
		// Why: Background work is not atomic.
		severity: Note,
		format:   "%s can show a stage of the background work of %s",
	},
	readSkew: {
		// A step overtakes a read, and the response mixes both states.
		// Why: A list and its total often come from two queries.
		severity: Note,
		format:   "%s can mix the states before and after %s, if that step overtakes it",
	},
	stageOfStep: {
		// During a step, a field has a third value that is neither another amount nor a fragment of the old or the new
		// value.
		// Why: A program stores a status so that clients see it.
		severity: Warning,
		format:   "%v can be %q while %s runs; that counts as a stage of the step",
	},
	partlyRemoved: {
		// A read shows a part of what a step is removing.
		// Why: Those items are about to disappear.
		severity: Warning,
		format:   "%s can show a part of what %s is removing",
	},
	emptyCollection: {
		// A read gets a server error before a step. During that step it finds no item, or an empty list.
		// Why: The first write often creates its table or its directory.
		severity: Note,
		format:   "%s can find nothing while %s runs, and gets a server error before that step",
	},
	fallback: {
		// A fault makes a read succeed with a wrong response. After a cut response, the read says so, or gives the
		// same response when that call fails outright.
		// Why: That may be a fallback.
		severity: Warning,
		format:   "a fault can make %s succeed with a wrong response: %v",
	},

	// States
	repairedByRetry: {
		// A failed step is half done until its retry.
		// Why: The client was told of the failure.
		severity: Note,
		format:   "%s can fail half done, and a retry repairs that",
	},
	repairedByJob: {
		// A race with a job is wrong until the job's next run.
		// Why: A job may leave work to its next run.
		severity: Warning,
		format:   "%s can end like neither of their orders, until the job runs again",
	},
	jobSkipsARun: {
		// A failed call of a rare job changes the state, and repeats no item.
		// Why: A daily report may skip a run, or send an alert.
		severity: Warning,
		format:   "an interrupted job changes the state, even after that job's next run: %v",
	},
	staleUntilExpiry: {
		// A cache is stale after a step, for up to an hour.
		// Why: That is what a time to live is for.
		severity: Note,
		format:   "%v is stale after %s until its cache expires, within %v",
	},
	wrongUntilExpiry: {
		// A race or a fault in a read leaves a wrong value, for up to an hour.
		// Why: Many caches rely on their expiry for that.
		severity: Warning,
		format:   "%v is wrong after %s, until a cache expires",
	},
	variesWithoutFaults: {
		// A field differs, as it does between further reference runs.
		// Why: The field is random.
		severity: Note,
		format:   "%v was not always compared, because it can vary without faults",
	},
	overtakesBackgroundWork: {
		// A step overtakes the background work of the step before it.
		// Why: A serial run without pauses ends alike.
		severity: Warning,
		format: "%v differs if a step overtakes the background work of an earlier step; that counts " +
			"as right, because the steps came one at a time",
	},
	changesEarly: {
		// A slow job ends much earlier than usual.
		// Why: A worker may run at each start.
		severity: Warning,
		format: "%v can change much earlier than without faults and restarts; that is right for a " +
			"job, and wrong for a deadline",
	},
	cleansUpAtStart: {
		// A restart long after a fault changes the state, as it does without that fault.
		// Why: A start may clean up old items.
		severity: Warning,
		format:   "a restart some minutes after %s changes the state; that is right only if a start cleans up old items",
	},
	timeMovesAtRestart: {
		// A restart changes a time that a step has set.
		// Why: A start may refresh or reschedule its items.
		severity: Warning,
		format:   "a restart changes the time %v; store it, or Ignore it if that is intended",
	},
	fileError: {
		// A file error does other harm than a runtime error or a hang.
		// Why: Few services promise to survive a failing disk. fault.BadCalls() makes that promise.
		severity: Warning,
		format: "the service mishandles an error of a file operation: %[2]s; add fault.BadCalls() to " +
			"World.Faults to get each such error as a finding",
	},

	// Recovery and resources
	lateRecovery: {
		// The service needs up to an hour to recover from a fault.
		// Why: A lease has to end first.
		severity: Note,
		format:   "the service can recover late: after a fault, it takes more than %v until %s",
	},
	circuitBreaker: {
		// A read keeps failing for a while after a fault in it.
		// Why: That may be a circuit breaker.
		severity: Warning,
		format:   "%s keeps failing for a while after %s; that is right for a circuit breaker",
	},
	unfinishedJob: {
		// A job waits, and something may yet end that wait.
		// Why: A rate limiter waits until its token is taken.
		severity: Warning,
		format:   "%s has not come back to its timer; %s",
	},
	quota: {
		// Long after many repeats, a request is rate limited, or is turned away as its first repeat is.
		// Why: That may be a quota.
		severity: Warning,
		format: "%s keeps getting %s long after many requests; that is right for a quota, and wrong " +
			"for a slot that is never freed",
	},
	starvesUntilTimeout: {
		// A burst times out, and each copy needs two connections.
		// Why: A service may shed load.
		severity: Warning,
		format:   "%s holds two connections at once, and times out %s; let it use the connection that it has",
	},
	unconfirmedLeak: {
		// A resource stays taken after a fault, but repeats of that fault take no more.
		// Why: A program may keep one connection on purpose.
		severity: Warning,
		format:   "%s still holds %s long after a failed call; check that its error path releases it",
	},

	// Shutdowns and streams
	turnedAwayAtShutdown: {
		// During a shutdown, a request is told to try later, gets an error of unknown class, or loses its connection
		// before its handler has begun.
		// Why: The client can try another replica.
		severity: Note,
		format:   "%s can get %s during a shutdown",
	},
	eventsAroundBreak: {
		// Events are lost or repeated around a fault or a broken connection.
		// Why: Few streams promise more.
		severity: Note,
		format:   "the events of %s were not compared around faults and broken connections",
	},
	eventBesideSnapshot: {
		// A client that subscribes during a step gets an extra event.
		// Why: A service that subscribes before it takes its snapshot sends that change twice.
		severity: Warning,
		format:   "%s can send a change twice to a client that subscribes during it; check that clients expect that",
	},
	waitsForSubscriber: {
		// A subscriber that stops reading delays other clients, for less than QuietFor in all.
		// Why: A service may wait briefly before it drops a subscriber.
		severity: Warning,
		format:   "a subscriber of %s that stops reading delays %s for a while; give each subscriber a queue",
	},
	subscriptionExpires: {
		// A subscriber that has been idle gets no event for a step.
		// Why: The subscription or the step's item may expire.
		severity: Warning,
		format:   "a subscriber of %s that has been idle for %v gets no event for %s; " + adviceOnDeadlines,
	},
	streamBreaks: {
		// The connection of an idle subscriber ends with an error.
		// Why: A service may limit the age of its connections.
		severity: Warning,
		format:   "the connection of an idle subscriber of %s breaks within %v, with %v; " + adviceOnDeadlines,
	},
	lateStepFails: {
		// After a subscriber has been idle, a step gets a server error, or gets a response only when it is repeated.
		// Why: The step's item or a pooled connection may have expired.
		severity: Warning,
		format:   "%s fails after a subscriber of %s has been idle for %v, with %v; look for something that expires in that time",
	},

	// Upgrades
	exitsDuringUpgrade: {
		// A process exits once during an upgrade, and no other replica is the cause.
		// Why: Its supervisor starts it again.
		severity: Warning,
		format:   "%s exits during the upgrade from %s, and becomes ready only after a restart",
	},
	migratesInBackground: {
		// The data is wrong for up to 90 seconds after an upgrade.
		// Why: A migration may run in the background.
		severity: Warning,
		format:   "%s; the service is ready by then, and repairs that only later",
	},
	releaseFailsAlone: {
		// A release fails the steps of an upgrade by itself.
		// Why: There is no reference for the data.
		severity: Warning,
		format: "only the start is checked of the upgrade after %s, because a release fails these " +
			"steps and a restart by itself",
	},
	oldReleaseIgnoresInput: {
		// A new step fails on data that the old release has made.
		// Why: The old release has dropped a value that it did not know.
		severity: Warning,
		format:   "%s gets %v after some upgrades; that counts as right, because %s has ignored a part of an earlier step",
	},
	newField: {
		// A field that only the new release has differs from a fresh install.
		// Why: Old rows get a default.
		severity: Note,
		format:   "%v is new since %s, and differs between an upgrade and a fresh install",
	},
	renumbered: {
		// New items get other IDs after an upgrade.
		// Why: A migration that rebuilds a table moves its counter.
		severity: Warning,
		format:   "new items get other IDs after the upgrade from %s than in a fresh install: %v",
	},
	unknownToOldRelease: {
		// An old replica shows other data after a step that only the new release has.
		// Why: No run of the old release has that data. Its reads must still succeed.
		severity: Note,
		format:   "the data on the old replicas is not compared after %s, because %s lacks that step",
	},
}

// Remark says that a history has needed a tolerance.
type Remark struct {
	Severity  Severity
	Text      string
	Cause     string // is the same for all remarks on one tolerance
	Subject   string // names what it is about, which is mostly a step or a read; may be empty
	IsOfFault bool   // a fault is its reason
}

// harmsOfFaults has the warnings that say how the service has dealt with a fault.
var harmsOfFaults = []tolerance{fallback, jobSkipsARun, wrongUntilExpiry, fileError, circuitBreaker, unconfirmedLeak}

// subjectOf returns the name that an argument of a tolerance stands for. A field stands for its read.
func subjectOf(arg any) string {
	switch v := arg.(type) {
	case state.Field:
		return v.Read
	case state.Difference:
		return v.Field.Read
	}
	return fmt.Sprint(arg)
}

// tolerate records that the verdict relies on a tolerance. Its subject and the further arguments fill in its format.
func (j *judge) tolerate(t tolerance, subject any, more ...any) {
	row, args := tolerances[t], append([]any{subject}, more...)
	r := Remark{Severity: row.severity, Text: artifact.Visible(fmt.Sprintf(row.format, args...)), Cause: row.format}
	r.Subject, r.IsOfFault = subjectOf(subject), slices.Contains(harmsOfFaults, t)
	if !slices.Contains(j.verdict.Remarks, r) {
		j.verdict.Remarks = append(j.verdict.Remarks, r)
	}
}
