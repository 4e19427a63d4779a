package finding

import (
	"cmp"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/kernel"
)

// Trigger is the mildest thing that makes a failure of a scenario happen.
type Trigger int

// The triggers, the mildest first.
const (
	NoFault    Trigger = iota
	Race               // requests or jobs overlap
	FailedCall         // a caller hangs up, or a dependency fails or is slow
	Shutdown           // a process that handles SIGTERM gets that signal
	Kill               // a process ends, and its disk loses nothing
	PowerLoss          // a disk loses changes that were not synced
)

// triggerNames are stored in accepted entries.
var triggerNames = []string{"no fault", "race", "failed or slow call", "shutdown", "kill", "power loss"}

func (t Trigger) String() string { return triggerNames[t] }

// Cause says what must change to fix a failure of a scenario. Its first part that is set identifies it: its
// root, the files that were not synced, the outage, or else the promise with its steps and fields.
type Cause struct {
	// Workload is set for a failure of a workload. It then identifies the cause alone.
	Workload WorkloadCause

	Trigger  Trigger
	Root     string // a flaw that many races share, whatever they break, such as a shared transaction
	Unsynced []File
	Outage   string // without values; beside unsynced files, it means that they are corrupt
	Error    string // the program's own error in that outage; an entry without it covers all errors
	Exit     string // where the program gives up in that outage; may be empty
	// Harmed has the requests that suffer in that outage, with their responses. It is set if the outage does not name them.
	// An entry without it covers all requests.
	Harmed []string
	// During has the requests that a fault or a rival has disturbed before that outage. It is set if only a response
	// identifies the outage, because many bugs can break one page. An entry without it covers all requests.
	During []string

	Promise string
	Also    []string // further promises of an entry, which the same finding breaks
	IsLost  bool
	Steps   []string // any of which may be to blame
	Fields  []string
	// Deviations says how the fields are wrong.
	Deviations []kernel.Deviation

	// Code has the lines that are under suspicion, such as a stale read with its write. Edits change it, so no entry has it.
	Code []string

	// These fields only group failures. No entry has them, and they never make an entry cover more.
	Damage     Damage
	Places     []string // stand for the location; failures with a common place have the same location
	Lines      []string // the two sides of that location; set only beside During
	Race       string   // names the pair and its wrong outcome, whichever side was held up
	HadSignal  bool     // SIGTERM was a side of its race
	HadHangUp  bool     // a caller has left its race
	StaleAfter []string // has the writes that have left the cache behind a wrong field stale
}

// NoError is the [Cause.Error] of an outage in which the program has reported no error.
const NoError = "none"

// File is a file that has lost changes. A database counts as one file with its journal.
type File struct {
	Name   string // such as "data/orders.json on shop"
	IsName bool   // its directory was not synced, whereas otherwise its content was not
}

// Explains is [SameCause] for a scenario: it reports whether the fix of a cause also fixes another. It has a direction,
// because a cause never explains a failure that has a milder trigger.
// An accepted entry has no location, so the suspect code stands in for it.
func (c Cause) Explains(other Cause) bool {
	if c.IsOfWorkload() || other.IsOfWorkload() {
		return c.Workload.Joins(other.Workload)
	}
	return c.hasSymptomOf(other) || c.hasSuspectOf(other)
}

// IsOfWorkload reports whether [Cause.Workload] is set.
func (c Cause) IsOfWorkload() bool { return c.Workload.Fate != "" }

// hasSuspectOf reports whether the same code is under suspicion for two failures of one kind.
func (c Cause) hasSuspectOf(other Cause) bool {
	switch {
	case c.Trigger != other.Trigger, c.Root != "", other.Root != "", !overlap(c.ownCode(), other.Code):
		return false
	case len(c.Unsynced)+len(other.Unsynced) > 0:
		return c.losesFilesLike(other)
	case c.Trigger == Race: // A hold opens the windows of all bugs that lie around it, so the harm must agree too.
		return overlap(c.codeWithoutHolds(), other.Code) || c.harmsLike(other)
	}
	return c.IsOfFields() && other.IsOfFields() && c.Promise != clearsCaches && c.breaksLike(other)
}

// harmsLike reports whether two failures have the same outage, or else a wrong field in common.
// If they have neither, they must break the same promise.
func (c Cause) harmsLike(other Cause) bool {
	switch {
	case c.Outage != "" || other.Outage != "":
		return c.Outage == other.Outage
	case len(c.Fields)+len(other.Fields) > 0:
		return overlap(c.Fields, other.Fields)
	}
	return c.hasPromise(other.Promise)
}

// losesFilesLike reports whether unsynced files do the same harm in two failures.
func (c Cause) losesFilesLike(other Cause) bool {
	return len(c.Unsynced) > 0 && len(other.Unsynced) > 0 && c.IsCorruption() == other.IsCorruption()
}

// hasSymptomOf reports whether another failure looks like the cause, and has no milder trigger.
func (c Cause) hasSymptomOf(other Cause) bool {
	switch {
	case c.Trigger > other.Trigger:
		return false
	case other.Root != "":
		return c.Root == other.Root
	case c.Root != "":
		return shared(c.Outage, other.Outage)
	case len(c.Unsynced) > 0:
		return c.losesFilesLike(other) && overlap(c.fileNames(), other.fileNames())
	case len(other.Unsynced) > 0 && (c.Trigger == PowerLoss || other.IsLost):
		return false
	case c.Outage != "" || other.Outage != "":
		return c.hasOutageOf(other)
	case c.isAlwaysWrong() && other.Trigger != Race && other.Promise != clearsCaches && c.sharesField(other):
		return true // such a field is wrong in most runs, whichever check comes first
	case c.isCacheBehind(other):
		return c.sharesField(other)
	case !c.breaksLike(other) && !c.showsHalfOf(other):
		return false
	case c.Promise == clearsCaches: // no line is suspect if a line is missing, so the request stands for its handler
		return overlap(c.Requests(), other.Requests()) && c.agreesInFields(other)
	}
	return agree(c.Steps, other.Steps) && c.agreesInFields(other)
}

func (c Cause) hasOutageOf(other Cause) bool {
	return c.Outage == other.Outage && (c.Error == "" || c.Error == other.Error) && (c.Exit == "" || c.Exit == other.Exit)
}

// LacksDrain reports whether a shutdown has dropped a request. The promise of such a cause
// ends with the message of its failure.
func (c Cause) LacksDrain() bool { return strings.HasPrefix(c.Promise, Drains) }

// NeedsError reports whether the cause is an outage that only the program's own error identifies.
func (c Cause) NeedsError() bool {
	return c.Outage != "" && (c.Damage == Outage || c.Damage == FailedStart)
}

// Some promises of a scenario, as entries store them.
const (
	SurvivesRestart = "steps survive a restart"
	GetNoError      = "get no server error"
	Drains          = "drains its requests at a shutdown"
	RetryHasEffect  = "is done by a retry"
	StartTogether   = "replicas can start at the same time"
	isIsolated      = "is isolated"
	leavesNoTrace   = "leaves no wrong state"
	isWhole         = "is whole"
	onlyStepsChange = "only steps change the state"
	clearsCaches    = "leaves no stale cache"
)

// DueWith begins an item of [Cause.Code] that names another job, which has run during a race too.
// Such an item joins failures in one finding, but it never makes an entry cover a failure.
const DueWith = "a job that is due with "

// ownCode returns the other items.
func (c Cause) ownCode() []string {
	return slices.DeleteFunc(slices.Clone(c.Code), func(code string) bool { return strings.HasPrefix(code, DueWith) })
}

// HeldAt begins an item of [Cause.Code] that says only where the search has held up one side of a race.
const HeldAt = "a hold at "

// codeWithoutHolds returns the items of [Cause.ownCode] that the accesses of the program have shown.
func (c Cause) codeWithoutHolds() []string {
	return slices.DeleteFunc(c.ownCode(), func(code string) bool { return strings.HasPrefix(code, HeldAt) })
}

// otherJobs returns the jobs that have run during a race, apart from the job that is blamed.
func (c Cause) otherJobs() (jobs []string) {
	for _, code := range c.Code {
		if job, ok := strings.CutPrefix(code, DueWith); ok {
			jobs = append(jobs, job)
		}
	}
	return jobs
}

// breaksLike reports whether two failures break the same promise in the same way.
func (c Cause) breaksLike(other Cause) bool {
	// A retry has no effect if the first try has left a part that no read shows, such as an idempotency key.
	// The step also seems lost then if the program itself makes that retry.
	isRetryOf := func(a, b Cause) bool {
		return a.Promise == RetryHasEffect && b.Promise == isWhole && (!b.IsLost || b.Trigger == FailedCall)
	}
	isSame := c.hasPromise(other.Promise) && c.IsLost == other.IsLost
	return (c.Trigger == Race) == (other.Trigger == Race) && (isSame || isRetryOf(c, other) || isRetryOf(other, c))
}

func (c Cause) hasPromise(promise string) bool {
	return c.Promise == promise || slices.Contains(c.Also, promise)
}

// showsHalfOf reports whether a read sees a step half done, and a fault can leave a step so.
func (c Cause) showsHalfOf(other Cause) bool {
	return c.hasPromise(isIsolated) && !other.IsLost && (other.Promise == isWhole || other.Promise == RetryHasEffect)
}

// isCacheBehind reports whether a step clears no cache, and the other failure is that of a read beside a step.
func (c Cause) isCacheBehind(other Cause) bool {
	return c.Promise == clearsCaches && other.Promise == leavesNoTrace && other.Trigger == Race
}

// isAlwaysWrong reports whether the plain sequence of steps leaves the fields wrong. A stale cache needs no fault either,
// but only an early read shows it.
func (c Cause) isAlwaysWrong() bool {
	return c.Trigger == NoFault && slices.Contains([]string{isWhole, SurvivesRestart, onlyStepsChange}, c.Promise)
}

// Settles reports whether a failure with some symptoms belongs to the cause, whatever its replays would show.
// They could find no milder fault, no further code, and no unsynced file that would set it apart.
func (c Cause) Settles(symptoms Cause) bool {
	mayBeUnsynced := symptoms.Trigger == PowerLoss && symptoms.IsLost
	isMildest := c.Trigger == NoFault || c.Trigger == FailedCall && len(symptoms.Code) == 0 && !mayBeUnsynced
	return isMildest && c.Covers(symptoms)
}

// SharesDetailWith reports whether two failures of one check have a wrong field in common, or else a request or their outage.
func (c Cause) SharesDetailWith(other Cause) bool {
	switch {
	case len(c.Fields) > 0 && len(other.Fields) > 0:
		return overlap(c.Fields, other.Fields)
	case len(c.During) > 0 && len(other.During) > 0:
		return overlap(c.During, other.During)
	}
	return overlap(c.Requests(), other.Requests()) || overlap(c.Harmed, other.Harmed) || shared(c.Outage, other.Outage)
}

// IsKnown reports whether the cause is not the zero value.
func (c Cause) IsKnown() bool { return c.Promise != "" || !c.IsOfFields() }

// IsOfFields reports whether the promise, the steps and the fields identify the cause.
func (c Cause) IsOfFields() bool { return c.Root == "" && len(c.Unsynced) == 0 && c.Outage == "" }

// IsCorruption reports whether unsynced changes have done more harm than to undo steps.
func (c Cause) IsCorruption() bool { return len(c.Unsynced) > 0 && c.Outage != "" }

func (c Cause) fileNames() (names []string) {
	for _, f := range c.Unsynced {
		names = append(names, f.Name)
	}
	return names
}

// BodyMark separates the request of a step from the digest of its body.
const BodyMark = " @"

// Requests returns the steps without their bodies.
func (c Cause) Requests() (requests []string) {
	for _, step := range c.Steps {
		request, _, _ := strings.Cut(step, BodyMark)
		requests = append(requests, request)
	}
	return requests
}

// isVague reports whether a race does not show which of its steps is to blame.
func (c Cause) isVague() bool { return c.suspects() > 1 }

// Compare orders causes as their findings are told: the mildest trigger first, and then the most exact cause.
func (c Cause) Compare(other Cause) int {
	return cmp.Or(
		cmp.Compare(c.Workload.vagueness(), other.Workload.vagueness()),
		cmp.Compare(c.Trigger, other.Trigger),
		cmp.Compare(c.suspects(), other.suspects()),
		cmp.Compare(len(c.otherJobs()), len(other.otherJobs())),
	)
}

// suspects counts the steps that may be to blame. A root leaves none.
func (c Cause) suspects() int {
	if c.Root != "" {
		return 0
	}
	return max(len(c.Steps), 1)
}

func overlap(a, b []string) bool {
	return slices.ContainsFunc(a, func(x string) bool { return slices.Contains(b, x) })
}

// includes reports whether a list has all items of another list.
func includes(all, some []string) bool { return len(union(all, some)) == len(all) }

// agree reports whether two lists overlap, or are both empty.
func agree(a, b []string) bool { return len(a)+len(b) == 0 || overlap(a, b) }
