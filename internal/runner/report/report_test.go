package report

import (
	"cmp"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/shrinker"
	"github.com/hmdsefi/faultline/kernel"
)

// The summary says what became of the faults and the operations, and is loud
// when they show nothing.
func TestSummaryAccounts(t *testing.T) {
	s := Summary{Runs: 20, Totals: Totals{Ops: history.Counts{OK: 60, Fail: 10, Unknown: 30},
		Faults: faultStats{Kinds: []fault.Tally{{Kind: fault.Kill, Planned: 9, Fired: 3, Inert: 1, Skipped: 2, NoTarget: 2, Pending: 1}, {Kind: fault.Loss, Planned: 2, Inert: 2}},
			Rules: []ruleStats{{"kill", 9, 3}, {"loss", 10, 0}, {"flap", 9, 0}, {"loss-among", 20, 0}}}}}
	const idle = "\n\tWARNING: rules without effect in 20 seeds: loss (10 faults), loss-among (20 faults)"
	for _, want := range []string{"60 ok (60%), 10 failed (10%), 30 unknown (30%), 0 pending",
		"\n\tfaults (took effect/had no effect/did not start): kill 3/1/5 loss 0/2/0", idle} {
		if text := s.Text(true); !strings.Contains(text, want) {
			t.Errorf("%q lacks %q", text, want)
		}
	}
	s.Ops, s.Faults.Kinds, s.Runs = history.Counts{Unknown: 3}, s.Faults.Kinds[1:], 1
	for _, want := range []string{"WARNING: no client operation succeeded", "WARNING: no fault had an effect"} {
		if text := s.Text(false); !strings.Contains(text, want) {
			t.Errorf("%q lacks %q", text, want)
		}
	}
}

// Unless the details are asked for, the summary of a sweep that passes is one line.
func TestSummaryIsOneLine(t *testing.T) {
	s := Summary{Runs: 20, Totals: Totals{Virtual: time.Minute, Events: 7, Ops: history.Counts{OK: 60, Unknown: 30},
		Faults: faultStats{Kinds: []fault.Tally{{Kind: fault.Kill, Planned: 9, Fired: 9}}, Rules: []ruleStats{{"kill", 9, 9}}}}}
	if text := s.Text(false); text != "20 runs, 0 failed; 1m0s of virtual time, 7 events" {
		t.Errorf("the summary is %q", text)
	}
}

// The first count of the line lacks the runs of the searches, so it must not look like a total.
func TestSummaryCountsSeedsBesideASearch(t *testing.T) {
	s := Summary{Runs: 2, Accounts: Accounts{{Runs: 3, Result: "1 failover in 3 runs"}}}
	if text := s.Text(false); !strings.HasPrefix(text, "2 random seeds, 0 failed; ") {
		t.Errorf("the summary is %q", text)
	}
}

// A second artifact for which there is no room does not hide the first.
func TestNoRoomForTheShrunkRun(t *testing.T) {
	full := errors.New("no space left on device")
	first := &Saved{Dir: "/a/0x1"}
	small := &shrinker.Result{}
	second := (&Saved{Err: full}).OrPrevious(first)
	if second.Dir != first.Dir || second.missingParts(small) != "          without the shrunk run: no space left on device\n" {
		t.Errorf("left %+v: %s", second, second.missingParts(small))
	}
	views := (&Saved{Dir: "/a/0x1", small: true, Err: full}).OrPrevious(first)
	if got := views.missingParts(small); got != "          without timeline.html: no space left on device\n" {
		t.Error(got)
	}
	views.Err = errors.Join(full, full, full)
	if got := views.missingParts(small); got != "          without timeline.html: no space left on device; and 2 such errors more\n" {
		t.Error(got)
	}
	if none := (&Saved{}).OrPrevious(first); none.Dir != "" || none.missingParts(small) != "" {
		t.Errorf("they are off, and %+v is left", none)
	}
}

// Shrinking that ran out of time claims no more than it has done, and advises a longer budget.
func TestUnfinishedShrinkingIsTold(t *testing.T) {
	kill := fault.Fault{Kind: fault.Kill, Nodes: []string{"n1"}, Outcome: fault.Fired}
	one, two := &fault.Schedule{Faults: []fault.Fault{kill}}, &fault.Schedule{Faults: []fault.Fault{kill, kill}}
	lost := kernel.Choice{Point: "net/a>b/drop", Value: 1}
	before := &fault.Schedule{Faults: two.Faults, Choices: []kernel.Choice{lost}}
	for _, c := range []struct {
		after        *fault.Schedule
		saved        Saved
		says, advice string
	}{
		{before, Saved{}, "shrinking has removed nothing from 2 faults, 1 choice:", "FAULTLINE_SHRINK=8m"},
		{two, Saved{}, "in the same way with 2 faults:", "FAULTLINE_SHRINK=8m"},
		{one, Saved{Dir: "a b", small: true}, "with only 1 of 2 faults:", "faultline shrink --budget 8m 'a b'"},
	} {
		var b strings.Builder
		f := &kernel.Failure{}
		writeShrunk(&b, f, &shrinker.Result{Before: before, After: c.after, Budget: 2 * time.Minute, Run: &run.Result{Failure: f}}, &c.saved)
		if text := b.String(); !strings.Contains(text, c.says) || !strings.Contains(text, c.advice) {
			t.Errorf("want %q and %q in:%s", c.says, c.advice, text)
		}
	}
}

func TestOtherValuesAreNamed(t *testing.T) {
	for _, c := range []struct{ original, shrunk, was, is string }{
		{"coupon-2 was redeemed twice", "coupon-5 was redeemed twice", "coupon-2", "coupon-5"},
		{"9 of 20 arrived", "0 of 20 arrived", "9", "0"},
		{"4 of 12 arrived", "0 of 1 arrived", "4 of 12", "0 of 1"},
		{"order 2 is open", "order 1 is open", "order 2", "order 1"},
		{`ann has "news 2" twice`, `ann has "news 1" twice`, "news 2", "news 1"},
		{"x=1 was lost at 2.5s", "x=1 was lost at 300ms", "", ""},
		{"get ok: bob-16 v9 [1.5s, 1.6s]", "get ok: v0 [1.2s, 1.3s]", "", ""},
		{"the same\nbut 1", "the same\nbut 2", "", ""},
	} {
		if was, is := otherValues(c.original, c.shrunk); was != c.was || is != c.is {
			t.Errorf("%q and %q differ in %q and %q, want %q and %q", c.original, c.shrunk, was, is, c.was, c.is)
		}
	}
}

func TestMessagesStayText(t *testing.T) {
	var b strings.Builder
	if WriteIndented(&b, "a\x1b[2J\n\tb"); b.String() != "  a\\x1b[2J\n  \tb\n" {
		t.Errorf("%q", b.String())
	}
}

// Nobody can mend a default rule that finds nothing to hit.
func TestIdleDefaultRulesAreNoWarning(t *testing.T) {
	for _, rules := range []fault.Rules{fault.Default(), fault.Default().ForPrograms()} {
		s := faultStats{Rules: []ruleStats{{"mine", 10, 0}}}
		for _, r := range rules {
			s.Rules = append(s.Rules, ruleStats{cmp.Or(r.Name, string(r.Kind)), 10, 0})
		}
		if got := s.warnings(20); len(got) != 1 || !strings.Contains(got[0], "seeds: mine (10 faults);") {
			t.Errorf("the warnings are %q", got)
		}
	}
}

// Other clients succeed, so the totals look healthy.
func TestOperationThatNeverSucceeds(t *testing.T) {
	var s Summary
	s.Ops.OK = 1
	s.merge(Totals{Calls: []callStats{{"put", 60, false, nil}, {"get", 60, false, nil}, {"rare", 3, false, nil}}})
	s.merge(Totals{Calls: []callStats{{"put", 60, false, nil}, {"get", 60, true, nil}}})
	if got := s.Alarms(); len(got) != 1 || !strings.Contains(got[0], `none of the 120 operations "put" succeeded`) {
		t.Errorf("got %q", got)
	}
}

func TestWarningsWithoutExamplesBecomeNotes(t *testing.T) {
	s := Summary{Runs: 1, Accounts: Accounts{{Warnings: []string{"no takeover happened"}}}}
	s.Faults.Kinds = []fault.Tally{{Kind: fault.Loss, Planned: 2, Inert: 2}}
	for needsExamples, label := range map[bool]string{false: "WARNING: ", true: "note: "} {
		s.NeedsExamples = needsExamples
		text := s.Text(true)
		for _, remark := range []string{"no takeover happened", "no fault had an effect"} {
			if !strings.Contains(text, label+remark) || strings.Count(text, remark) != 1 {
				t.Errorf("want %q once in:\n%s", label+remark, text)
			}
		}
	}
}
