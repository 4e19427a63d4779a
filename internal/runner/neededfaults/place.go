package neededfaults

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/variant"
)

// A random fault begins during any activity, such as a heartbeat. To find the place at which it does harm, replays move
// the fault until the failure ends.

// briefTime is a time too short for any timeout.
const briefTime = time.Millisecond

// locate finds the place of a needed fault.
func (s *causeSearch) locate(f fault.Fault) neededFault {
	if hasSite(f) {
		return neededFault{Fault: f, place: failure.StableFunctions(lineOfSite.ReplaceAllString(f.When.Site, ""))}
	}
	info, _ := f.Kind.Info()
	if info.Instant || info.Area == fault.AreaCall {
		return neededFault{Fault: f, place: s.traceBack(f)}
	}
	short := f
	short.For = briefTime
	isCrash := info.Area == fault.AreaProcess || info.Effects&fault.CutsPower != 0 || f.Kind == fault.ClockStepDown
	if isCrash && s.failsWith(short) { // the crash does the harm, and not the downtime
		return neededFault{Fault: f, place: s.traceBack(short)}
	}
	if picksOneMessage(f.Kind) {
		return s.narrowEnd(f)
	}
	return s.narrowStart(f)
}

// failsWith reports whether the failure remains with a variant of a needed fault.
func (s *causeSearch) failsWith(changed fault.Fault) bool {
	return s.failingRun(withVariant(s.schedule, changed)) != nil
}

// window returns when a needed fault begins and ends.
func (s *causeSearch) window(f fault.Fault) (start, end time.Duration) {
	start = s.injector.FiredAt(f.ID)
	end = cmp.Or(s.schedule.Quiet, s.schedule.Duration)
	if f.For > 0 && (end == 0 || start+f.For < end) {
		end = start + f.For
	}
	return start, end
}

// narrowStart lets a fault begin later and later, until it misses the call that it must hit. The end of the fault says
// little, because it may have to outlast a timeout.
func (s *causeSearch) narrowStart(f fault.Fault) neededFault {
	undisturbed := s.replay(variant.Without(s.schedule, f)).System
	if undisturbed == nil {
		return neededFault{Fault: f}
	}
	start, end := s.window(f)
	calls := moments(undisturbed.Injector.Moments(f.Nodes))
	narrowest := s.injector
	latest := calls.findEdge(start, end, func(at time.Duration) bool {
		failing := s.failingRun(withVariant(s.schedule, moved(f, at, end-at)))
		narrowest = cmp.Or(failing, narrowest)
		return failing != nil
	})
	s.narrowed = append(s.narrowed, narrowest.Harms())
	shorter := moved(f, latest, end-latest-briefTime)
	if shorter.For > briefTime && !s.failsWith(shorter) { // a later fault would miss no call, and only be too short
		return neededFault{Fault: f, place: s.traceBack(f)}
	}
	call := calls.activityAt(latest)
	firstCall, isHit := moments(s.injector.Moments(f.Nodes)).between(start, end).find(call)
	switch {
	case !isHit && call.Since > start: // a shorter fault delays fewer calls, and has reached another bug
		return s.narrowEnd(f)
	case firstCall-1 > start:
		s.gaps = append(s.gaps, withVariant(s.schedule, moved(f, start, firstCall-1-start)))
	}
	for _, at := range calls.between(start, latest).gapsAfter(call) {
		s.addGap(moved(f, at, end-at), call)
	}
	return neededFault{Fault: f, place: placeOf(call)}
}

// addGap notes a variant of a fault that ends before a call. The fault moves that call, so a replay finds its time.
func (s *causeSearch) addGap(f fault.Fault, call fault.Activity) {
	system := s.replay(withVariant(s.schedule, f)).System
	if system == nil {
		return
	}
	if next, found := moments(system.Injector.Moments(f.Nodes)).between(f.At+1, f.At+f.For).find(call); found {
		f.For = max(next-1-f.At, 1)
	}
	s.gaps = append(s.gaps, withVariant(s.schedule, f))
}

// narrowEnd lets a fault end earlier and earlier, until it misses the operation that it must hit.
func (s *causeSearch) narrowEnd(f fault.Fault) neededFault {
	start, end := s.window(f)
	calls := moments(s.injector.Moments(f.Nodes))
	earliest := calls.findEdge(end, start, func(at time.Duration) bool {
		shorter := f
		shorter.For = at - start
		return s.failsWith(shorter)
	})
	return neededFault{Fault: f, place: placeOf(calls.activityAt(earliest))}
}

// picksOneMessage reports whether a kind counts messages. Such a fault would hit another message if it began later.
func picksOneMessage(k fault.Kind) bool {
	return k == fault.DropMessage || k == fault.HoldMessage || k == fault.LoseReply
}

// traceBack finds the place of a fault that does its harm from some moment on, as a crash does.
func (s *causeSearch) traceBack(f fault.Fault) string {
	if len(f.Nodes) == 0 {
		return ""
	}
	return placeOf(firstHarmful(s.injector.Interrupted(f.ID), func(at time.Duration) (fault.Activity, bool) {
		injector := s.failingRun(withVariant(s.schedule, moved(f, at, f.For)))
		if injector == nil {
			return fault.Activity{}, false
		}
		s.noteCrashes(injector.Harms())
		return injector.Interrupted(f.ID), true
	}))
}

// singleMoves is how many activities a crash passes one by one. A longer move could land in the window of another bug.
const singleMoves = 12

// firstHarmful returns the activity after which a crash causes its failure. The crash moves earlier, until one more
// activity would end the failure. crashAt returns the activity that a crash interrupts at another time, and whether the
// failure remains.
func firstHarmful(activity fault.Activity, crashAt func(time.Duration) (fault.Activity, bool)) fault.Activity {
	var leap time.Duration
	for moves := 1; activity.Since > 0; moves++ {
		earlier, fails := crashAt(max(activity.Since-1-leap, 0))
		switch {
		case fails && earlier.Since < activity.Since:
			if moves >= singleMoves {
				leap = 2 * (activity.Since - earlier.Since)
			}
			activity = earlier
		case leap > 0:
			leap = 0
		default:
			return activity
		}
	}
	return activity
}

func hasSite(f fault.Fault) bool { return f.When.Site != "" && f.When.Site != "*" }

// moved returns a fault that hits the same nodes at another time.
func moved(f fault.Fault, at, length time.Duration) fault.Fault {
	f.At, f.For, f.When = at, length, fault.Trigger{}
	f.Target, f.Aim = fault.Target{Nodes: f.Nodes}, ""
	if f.Kind == fault.Kill {
		f.Amount = 0 // there is no call to hold up
	}
	return f
}

// withVariant returns a schedule in which a fault replaces the fault with the same ID.
func withVariant(s *fault.Schedule, changed fault.Fault) *fault.Schedule {
	s = variant.Without(s)
	s.Faults[slices.IndexFunc(s.Faults, func(f fault.Fault) bool { return f.ID == changed.ID })] = changed
	return s
}

var (
	lineOfSite = regexp.MustCompile(`[+:]\d+`)           // what an unrelated edit changes in a call site
	number     = regexp.MustCompile(`\d+`)               // of a replica
	valueWord  = regexp.MustCompile(`[[:alnum:]]*\d\w*`) // in the name of a file or a message
)

func placeOf(a fault.Activity) string {
	if a.AnsweredBy != "" {
		a.Functions = a.AnsweredBy + " < " + a.Functions
	}
	if a.Functions != "" {
		return failure.StableFunctions(a.Functions)
	}
	return cmp.Or(plain(valueWord.ReplaceAllString(a.Operation, "#")), noActivity)
}

// plain makes a name fit into the list of faults in a signature.
func plain(name string) string {
	return strings.ReplaceAll(failure.JoinFields(strings.Join(strings.Fields(name), " ")), finding.AndFault, " & ")
}
