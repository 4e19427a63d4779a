package finding

import (
	"slices"
	"strings"
)

// Grouping and accepting have opposite risks. A wrong group hides nothing, because a finding lists
// its members. So the rules here join more failures than [Cause.Covers] does.

// GroupCauses returns the findings of a scenario in their order. The first item of each has its mildest trigger.
func GroupCauses[T any](items []T, causeOf func(T) Cause) [][]T {
	items = slices.SortedStableFunc(slices.Values(items), func(a, b T) int { return causeOf(a).Compare(causeOf(b)) })
	// A vague race or a loss of data can have two causes. If a better failure explains it, it must not join their findings.
	isLeaf := func(c Cause) bool {
		isBetter := func(other T) bool { return causeOf(other).Compare(c) < 0 && causeOf(other).Explains(c) }
		return (c.isVague() || len(c.Unsynced) > 0) && slices.ContainsFunc(items, isBetter)
	}
	items, unsure := cutUnsureOutages(items, causeOf)
	groups := Group(items, func(a, b T) bool { return causeOf(a).Joins(causeOf(b)) && !isLeaf(causeOf(a)) })
	for _, item := range unsure {
		takesIt := func(member T) bool { return causeOf(member).Joins(causeOf(item)) }
		i := slices.IndexFunc(groups, func(group []T) bool { return slices.ContainsFunc(group, takesIt) })
		groups[i] = append(groups[i], item)
	}
	return joinMissingDrain(joinDirections(groups, causeOf), causeOf)
}

// cutUnsureOutages sets apart each outage that joins a failure with a more precise origin. Such an outage fits several
// bugs that break the same page, so it must not join their findings. The outages that say most come first.
func cutUnsureOutages[T any](items []T, causeOf func(T) Cause) (sure, unsure []T) {
	for _, item := range items {
		c := causeOf(item)
		saysMore := func(other T) bool { return causeOf(other).precision() > c.precision() && causeOf(other).Joins(c) }
		if c.IsBareOutage() && slices.ContainsFunc(items, saysMore) {
			unsure = append(unsure, item)
		} else {
			sure = append(sure, item)
		}
	}
	slices.SortStableFunc(unsure, func(a, b T) int { return causeOf(b).precision() - causeOf(a).precision() })
	return sure, unsure
}

// precision ranks what an outage says of its origin: nothing, then the requests of a race, and then all that tells it apart.
func (c Cause) precision() int {
	switch {
	case len(c.During) == 0:
		return 0
	case c.Trigger == Race && len(c.Lines) == 0:
		return 1
	}
	return 2
}

// joinMissingDrain adds the writes that only a shutdown loses to the finding of a missing drain. A
// handler that ignores the error of a closed database reports a success where others fail.
func joinMissingDrain[T any](groups [][]T, causeOf func(T) Cause) (joined [][]T) {
	dropsRequests := func(group []T) bool { return causeOf(group[0]).LacksDrain() }
	isOther := func(item T) bool { return !causeOf(item).HadSignal || causeOf(item).Damage != LostWrite }
	for _, group := range groups {
		if i := slices.IndexFunc(joined, dropsRequests); i >= 0 && !slices.ContainsFunc(group, isOther) {
			joined[i] = append(joined[i], group...)
		} else {
			joined = append(joined, group)
		}
	}
	return joined
}

// joinDirections merges two groups if one of them has only races that the other has too, with the
// other side held up. A side that also fails in further races has a bug of its own.
func joinDirections[T any](groups [][]T, causeOf func(T) Cause) (joined [][]T) {
	repeats := func(group, other []T) bool {
		for _, item := range group {
			isSame := func(o T) bool { return shared(causeOf(item).Race, causeOf(o).Race) }
			if !slices.ContainsFunc(other, isSame) {
				return false
			}
		}
		return true
	}
	for _, group := range groups {
		i := slices.IndexFunc(joined, func(earlier []T) bool { return repeats(group, earlier) || repeats(earlier, group) })
		if i < 0 {
			joined = append(joined, group)
		} else {
			joined[i] = append(joined[i], group...)
		}
	}
	return joined
}

// Joins reports whether another failure belongs to the finding of a cause. Either it does the same
// harm at the same location, or it has the same symptom and no other origin.
func (c Cause) Joins(other Cause) bool {
	switch {
	case c.IsOfWorkload() || other.IsOfWorkload():
		return c.Workload.Joins(other.Workload)
	case c.hasLocationOf(other):
		return true
	case c.hasOtherOriginThan(other):
		return false
	case c.hasSymptomOf(other):
		return true
	case c.Trigger == Race && other.Trigger == Race && shared(c.Outage, other.Outage) && !other.NeedsError():
		return true // one race gets an error once, and another race makes the same error last
	case c.Trigger == NoFault && other.Trigger == NoFault && c.Promise == other.Promise &&
		shared(c.Outage, other.Outage) && (c.Error == NoError || other.Error == NoError):
		return true // one statement fails when it is prepared, or else when it runs
	case c.Damage == StaleCache && c.Trigger == NoFault && overlap(c.StaleAfter, other.StaleAfter):
		// The same write has left the wrong read of the other run stale. But a read that races
		// with a write can fill the cache with old data even after the invalidation is added.
		return other.Promise != leavesNoTrace
	case c.Trigger != other.Trigger || !c.IsOfFields() || !other.IsOfFields():
		return false
	case overlap(c.Steps, other.otherJobs()): // a further wrong field can be the work of the job that is blamed there
		return c.breaksLike(other) && includes(c.Fields, other.Fields)
	}
	// How much of a step is lost depends only on the moment of the fault.
	isSameLoss := c.Damage == LostWrite && other.Damage == LostWrite
	return isSameLoss && overlap(c.Steps, other.Steps) && overlap(c.Fields, other.Fields)
}

// IsBareOutage reports whether a fault or a race has led to an error response, and nothing else identifies the cause.
func (c Cause) IsBareOutage() bool {
	isBare := c.Root == "" && len(c.Unsynced) == 0 && (c.Error == "" || c.Error == NoError)
	return isBare && c.Outage != "" && c.Trigger > NoFault && (c.Damage == Outage || c.Damage == ServerError)
}

// hasOtherOriginThan reports whether two such outages have nothing but their response in common.
func (c Cause) hasOtherOriginThan(other Cause) bool {
	if len(c.During) == 0 || len(other.During) == 0 || overlap(c.Lines, other.Lines) {
		return false
	}
	// One bug fails after a fault at many lines, whereas a race has its two sides.
	areLocatedRaces := c.Trigger == Race && other.Trigger == Race && len(c.Lines) > 0 && len(other.Lines) > 0
	return areLocatedRaces || !overlap(c.During, other.During)
}

// hasLocationOf reports whether two failures do the same kind of harm at the same location. The
// harm of one race depends on its rival, so races differ only in whether they block.
func (c Cause) hasLocationOf(other Cause) bool {
	if c.Damage.blocks() != other.Damage.blocks() {
		return false
	}
	if len(c.Places) == 0 || len(other.Places) == 0 {
		return c.hasSuspectOf(other)
	}
	areRaces := c.Trigger == Race && other.Trigger == Race
	return overlap(c.Places, other.Places) && (areRaces || c.Damage.IsLike(other.Damage))
}

// These words begin the lines of [Cause.Evidence] that are no items of [Cause.Code].
const (
	damageKey = "harm: "
	placeKey  = "place: "
	lineKey   = "line: "
)

// Evidence returns what groups a cause beside its [Cause.Signature], with one key on each line.
// It holds only for one version of the code.
func (c Cause) Evidence() string {
	keys := slices.Clone(c.Code)
	if c.Damage != "" {
		keys = append(keys, damageKey+string(c.Damage))
	}
	for _, place := range c.Places {
		keys = append(keys, placeKey+place)
	}
	for _, line := range c.Lines {
		keys = append(keys, lineKey+line)
	}
	return strings.Join(keys, "\n")
}

// AddEvidence reads a text that [Cause.Evidence] has returned.
func (c *Cause) AddEvidence(text string) {
	for key := range strings.SplitSeq(text, "\n") {
		if damage, ok := strings.CutPrefix(key, damageKey); ok {
			c.Damage = Damage(damage)
		} else if place, ok := strings.CutPrefix(key, placeKey); ok {
			c.Places = append(c.Places, place)
		} else if line, ok := strings.CutPrefix(key, lineKey); ok {
			c.Lines = append(c.Lines, line)
		} else if key != "" {
			c.Code = append(c.Code, key)
		}
	}
}
