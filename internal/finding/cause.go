package finding

import (
	"cmp"
	"slices"
	"strings"
)

// Trigger is the mildest thing that makes a failure of a scenario happen.
type Trigger int

// The triggers, the mildest first.
const (
	NoFault    Trigger = iota
	Race               // requests or jobs overlap
	FailedCall         // a caller hangs up, or a dependency fails or is slow
	Kill               // a process ends, and its disk loses nothing
	PowerLoss          // a disk loses changes that were not synced
)

// triggerNames are stored in accepted entries.
var triggerNames = []string{"no fault", "race", "failed or slow call", "kill", "power loss"}

func (t Trigger) String() string { return triggerNames[t] }

// Cause says what must change to fix a failure of a scenario. Its first part that is set identifies it: its
// root, the files that were not synced, the outage, or else the promise with its steps and fields.
type Cause struct {
	Trigger  Trigger
	Root     string // a flaw that many races share, whatever they break, such as a shared transaction
	Unsynced []File
	Outage   string // without values; beside unsynced files, it means that they are corrupt

	Promise string
	Also    []string // further promises of an entry, which the same finding breaks
	IsLost  bool
	Steps   []string // any of which may be to blame
	Fields  []string

	// Code has the lines that are under suspicion, such as a stale read with its write. Edits change it, so no entry has it.
	Code []string
	// IsPartlyLost says that a step has succeeded, and has only some of its effects. No entry has it either.
	IsPartlyLost bool
}

// File is a file that has lost changes. A database counts as one file with its journal.
type File struct {
	Name   string // such as "data/orders.json on shop"
	IsName bool   // its directory was not synced, whereas otherwise its content was not
}

// Explains is [SameCause] for a scenario: it reports whether the fix of a cause also fixes another. It has a direction,
// because a cause never explains a failure that has a milder trigger.
func (c Cause) Explains(other Cause) bool {
	sharesCode := c.Trigger == other.Trigger && overlap(c.ownCode(), other.Code)
	switch {
	case c.Trigger > other.Trigger:
		return false
	case other.Root != "":
		return c.Root == other.Root
	case c.Root != "":
		return shared(c.Outage, other.Outage)
	case len(c.Unsynced) > 0:
		isSameHarm := len(other.Unsynced) > 0 && c.IsCorruption() == other.IsCorruption()
		return isSameHarm && (sharesCode || overlap(c.fileNames(), other.fileNames()))
	case len(other.Unsynced) > 0 && (c.Trigger == PowerLoss || other.IsLost):
		return false
	case c.Trigger == Race && sharesCode:
		return true
	case c.Outage != "" || other.Outage != "":
		return c.Outage == other.Outage
	case c.isAlwaysWrong() && other.Trigger != Race && other.Promise != clearsCaches && overlap(c.Fields, other.Fields):
		return true // such a field is wrong in most runs, whichever check comes first
	case c.isCacheBehind(other):
		return overlap(c.Fields, other.Fields)
	case !c.breaksLike(other) && !c.showsHalfOf(other):
		return false
	case c.Promise == clearsCaches: // no line is suspect if a line is missing, so the request stands for its handler
		return overlap(c.requests(), other.requests()) && agree(c.Fields, other.Fields)
	}
	return sharesCode || agree(c.Steps, other.Steps) && agree(c.Fields, other.Fields)
}

// Some promises of a scenario, as entries store them.
const (
	SurvivesRestart = "steps survive a restart"
	GetNoError      = "get no server error"
	RetryHasEffect  = "is done by a retry"
	isIsolated      = "is isolated"
	leavesNoTrace   = "leaves no wrong state"
	isWhole         = "is whole"
	onlyStepsChange = "only steps change the state"
	clearsCaches    = "leaves no stale cache"
)

// These words begin the items of [Cause.Code] that two different bugs can share. Such an item joins failures in one
// finding, but it never makes an entry cover a failure.
const (
	PanicAt  = "panic at "                          // a stack follows; the values can differ, as the errors of one call do
	ResentBy = "a statement that is sent twice by " // a node follows
	DueWith  = "a job that is due with "            // another job follows, which has run during the race too
)

// ownCode returns the other items.
func (c Cause) ownCode() []string {
	return slices.DeleteFunc(slices.Clone(c.Code), func(code string) bool {
		return strings.HasPrefix(code, PanicAt) || strings.HasPrefix(code, ResentBy) || strings.HasPrefix(code, DueWith)
	})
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

// sharesItem reports whether two causes have the same item of [Cause.Code] that begins with some words.
func (c Cause) sharesItem(other Cause, words string) bool {
	return slices.ContainsFunc(c.Code, func(code string) bool {
		return strings.HasPrefix(code, words) && slices.Contains(other.Code, code)
	})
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

func (c Cause) requests() (requests []string) {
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

// GroupCauses returns the findings of a scenario in their order. The first item of each has its mildest trigger.
func GroupCauses[T any](items []T, causeOf func(T) Cause) [][]T {
	items = slices.SortedStableFunc(slices.Values(items), func(a, b T) int { return causeOf(a).Compare(causeOf(b)) })
	// A vague race or a loss of data can have two causes. If a better failure explains it, it must not join their findings.
	isLeaf := func(c Cause) bool {
		isBetter := func(other T) bool { return causeOf(other).Compare(c) < 0 && causeOf(other).Explains(c) }
		return (c.isVague() || len(c.Unsynced) > 0) && slices.ContainsFunc(items, isBetter)
	}
	return Group(items, func(a, b T) bool { return causeOf(a).Joins(causeOf(b)) && !isLeaf(causeOf(a)) })
}

// Joins reports whether another failure belongs to the finding of a cause. That is more than the cause explains,
// because a wrong guess here hides nothing: an entry does not cover the additional failures.
func (c Cause) Joins(other Cause) bool {
	switch {
	case c.Explains(other):
		return true
	case c.sharesItem(other, PanicAt):
		return c.Trigger <= other.Trigger && c.Root == other.Root
	case c.Trigger != other.Trigger || !c.IsOfFields() || !other.IsOfFields():
		return false
	case c.sharesItem(other, ResentBy):
		return c.breaksLike(other)
	case overlap(c.Steps, other.otherJobs()): // a further wrong field can be the work of the job that is blamed there
		return c.breaksLike(other) && includes(c.Fields, other.Fields)
	}
	// How much of a step is lost depends only on the moment of the fault.
	isSameLoss := c.IsLost && other.IsPartlyLost || c.IsPartlyLost && other.IsLost
	return isSameLoss && overlap(c.Steps, other.Steps) && overlap(c.Fields, other.Fields)
}

func overlap(a, b []string) bool {
	return slices.ContainsFunc(a, func(x string) bool { return slices.Contains(b, x) })
}

// includes reports whether a list has all items of another list.
func includes(all, some []string) bool { return len(union(all, some)) == len(all) }

// agree reports whether two lists overlap, or are both empty.
func agree(a, b []string) bool { return len(a)+len(b) == 0 || overlap(a, b) }
