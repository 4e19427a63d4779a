package classify

import (
	"slices"
	"testing"

	"github.com/hmdsefi/faultline/internal/accepted"
	"github.com/hmdsefi/faultline/internal/finding"
)

// passesWith reports whether a test passes with one entry in the file of accepted failures.
func passesWith(t *testing.T, test fakeTest, class finding.Class, signature string) bool {
	t.Helper()
	var known Known
	known.Add(accepted.Entry{Test: "TestPool", Class: class, Signature: signature}.Excuse())
	_, failed := test.search(&known)
	if !failed && len(known.Met()) == 0 {
		t.Errorf("the test passes, but its entry %q counts as stale", signature)
	}
	return !failed
}

// Most of these tests fail the same check with the same message.
func TestEntryHidesNoOtherFailure(t *testing.T) {
	tests := map[string]fakeTest{
		"certain failure":  {fails: always},
		"race":             {fails: ifSwitched},
		"default order":    {fails: unlessSwitched},
		"chance":           {fails: ifUnlucky},
		"fragile test":     overtakenBy(testsSleep),
		"race with timer":  overtakenBy(codesTimer),
		"other check":      {fails: ifSwitched, failure: failedCheck("another check fails")},
		"rare deadlock":    {fails: ifSwitched, failure: deadlock},
		"certain deadlock": {fails: always, failure: deadlock},
		"rare leak":        {fails: ifSwitched, failure: leak},
		"certain leak":     {fails: always, failure: leak},
	}
	// An entry also covers its failure if that has become rarer, or if another switch brings it about.
	type pair struct{ entry, failure string }
	covers := map[pair]bool{
		{"certain failure", "default order"}:  true,
		{"default order", "race"}:             true,
		{"default order", "race with timer"}:  true,
		{"race", "race with timer"}:           true,
		{"race with timer", "race"}:           true,
		{"certain deadlock", "rare deadlock"}: true,
		{"certain leak", "rare leak"}:         true,
	}
	for entry, before := range tests {
		old, _ := before.search(new(Known))
		for name, now := range tests {
			want := name == entry || covers[pair{entry, name}]
			if got := passesWith(t, now, old.Class, old.Signature); got != want {
				t.Errorf("the entry of %q covers %q: got %v, want %v", entry, name, got, want)
			}
		}
	}
}

func TestEntryOfAnotherClassIsNamed(t *testing.T) {
	for name, c := range map[string]struct {
		test  fakeTest
		class finding.Class
	}{
		"race with a timer":    {overtakenBy(codesTimer), finding.Timing},
		"race with I/O":        {fakeTest{fails: ifOvertaken}, finding.Timing},
		"lost wake-up":         {fakeTest{fails: ifLate, stuck: inCode}, finding.Timing},
		"always behind a leak": {fakeTest{fails: always, failure: behindLeak}, finding.Deadlock},
		"rarely behind a leak": {fakeTest{fails: ifSwitched, failure: behindLeak}, finding.Deadlock},
	} {
		found, _ := c.test.search(new(Known))
		if passesWith(t, c.test, c.class, found.Signature) {
			t.Errorf("%s: an entry with the class %q covers it", name, c.class)
		}
		var known Known
		known.Add(finding.Excuse{Class: c.class, Signature: found.Signature, Entry: "this one"})
		known.Add(finding.Excuse{Class: c.class, Signature: "TestOther | it is wrong", Entry: "another one"})
		if got := known.OfOtherClass(found); !slices.Equal(got, []string{"this one"}) {
			t.Errorf("%s: the entries of another class are %q", name, got)
		}
	}
}

// Such an entry does not say how often its failure occurs.
func TestBriefEntries(t *testing.T) {
	const check, waits = "TestPool | it is wrong", " | pool.Get"
	silent := fakeTest{fails: always, failure: failedCheck(finding.NoMessage)}
	for name, c := range map[string]struct {
		test      fakeTest
		class     finding.Class
		signature string
		want      bool
	}{
		"race":             {fakeTest{fails: ifSwitched}, finding.Order, check, true},
		"certain failure":  {fakeTest{fails: always}, finding.Order, check, false},
		"rare deadlock":    {fakeTest{fails: ifSwitched, failure: deadlock}, finding.Deadlock, "deadlock" + waits, true},
		"certain deadlock": {fakeTest{fails: always, failure: deadlock}, finding.Deadlock, "deadlock" + waits, false},
		"certain leak":     {fakeTest{fails: always, failure: leak}, finding.Leak, "leak" + waits, true},
		"no message":       {silent, finding.Alone, "TestPool | " + finding.NoMessage, false},
	} {
		if got := passesWith(t, c.test, c.class, c.signature); got != c.want {
			t.Errorf("%s: the entry covers it: got %v, want %v", name, got, c.want)
		}
	}
}
