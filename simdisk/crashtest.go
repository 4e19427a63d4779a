package simdisk

import (
	"cmp"
	"fmt"
	"os"
	"runtime/debug"
	"slices"
	"strings"
)

// CrashTest tests storage code against power losses and kills, without a simulation run. It suits a
// write-ahead log, a storage engine, or a config file that is replaced. It calls Run once. Before
// each operation that changes the volume, and at the end, it calls Recover on each state that a
// crash could leave: every legal result of a power loss, and a kill, which keeps the page cache.
// Recover itself is crashed in the same way.
//
// Run and Recover work on the volume that they are given, at once and from one
// goroutine. They may share variables, such as the list of what was tried.
type CrashTest struct {
	// Config configures the volumes.
	Config Config
	// Profile says which power losses are tried. The zero value means Posix, which covers every legal
	// state.
	Profile Profile
	// States limits the states tried at each crash point of Run; beyond it, they are sampled. Crashes
	// during Recover get four times as many for each crash point of Run. 0 means 256. Lower it if
	// recovery is slow.
	States int
	// Crashes limits the crashes from the start of Run to the last Recover. 0 means 2: one in Run and
	// one in Recover. Only the first crash can be a kill.
	Crashes int
	// Run is the work that is interrupted. An error means that the test itself
	// is wrong, and ends it.
	Run func(l *Life) error
	// Recover runs after a crash and checks the files: at least, that everything in [Life.Promised] is
	// there. It may continue the work. An error or a panic is a finding.
	Recover func(l *Life) error
}

// Life is one life of the code under test, from a start to a crash.
type Life struct {
	// Volume has the files.
	Volume *Volume
	// Crashes is how many crashes came before.
	Crashes int

	promises []string
	story    []Crash
	killed   bool // the first of the crashes was a kill
	deep     bool // crashes may happen to it
}

// Promise records something that must survive from now on, such as an acknowledged write or a value
// that was served. Later lives find it in Promised.
func (l *Life) Promise(what string) { l.promises = append(slices.Clip(l.promises), what) }

// Promised returns what this life and those before it have promised, in order.
func (l *Life) Promised() []string { return slices.Clone(l.promises) }

// Crash is one crash on the way to a finding.
type Crash struct {
	// Op numbers the operation that the crash preceded, counting this life's modifying operations from
	// 1. 0 means after the last operation.
	Op int
	// Before is that operation in words, such as "sync log"; or "the end".
	Before string
	// Kill says that the process was killed and the page cache stayed. Otherwise
	// it was a power loss.
	Kill bool
	// Fates says what a power loss did to each pending operation.
	Fates []Fate
}

// CrashReport says what a [CrashTest] has tried.
type CrashReport struct {
	Ops       int // operations of Run that a crash came before
	States    int // states passed to Recover
	Sampled   int // crash points in Run and Recover whose states were sampled
	Recovered int // states that followed more than one crash
}

// CrashError is a finding: a state for which Recover failed.
type CrashError struct {
	Crashes  []Crash  // that lead to it
	Promised []string // at that time
	Err      error    // Recover's error
}

// Error tells what happened, over several lines.
func (e *CrashError) Error() string {
	var b strings.Builder
	fmt.Fprintf(&b, "%v", e.Err)
	for i, c := range e.Crashes {
		who, what := "Run", "power loss"
		if i > 0 {
			who = "Recover"
		}
		if c.Kill {
			what = "kill"
		}
		fmt.Fprintf(&b, "\n  %s before %s", what, c.Before)
		if c.Op > 0 {
			fmt.Fprintf(&b, ", change %d", c.Op)
		}
		fmt.Fprintf(&b, " of %s", who)
		if c.Kill {
			b.WriteString("; the page cache stays")
		}
		for _, f := range c.Fates {
			fmt.Fprintf(&b, "\n    %v", f)
		}
	}
	if len(e.Promised) > 0 {
		fmt.Fprintf(&b, "\n  promised: %s", strings.Join(e.Promised, ", "))
	}
	return b.String()
}

// Unwrap returns Recover's error.
func (e *CrashError) Unwrap() error { return e.Err }

// Check runs the test. It returns a [*CrashError] for the finding with the fewest crashes. Any
// other error means that the test itself is wrong.
func (c CrashTest) Check() (CrashReport, error) {
	switch {
	case c.Run == nil || c.Recover == nil:
		return CrashReport{}, fmt.Errorf("simdisk: CrashTest needs both Run and Recover")
	case !c.Profile.valid():
		return CrashReport{}, fmt.Errorf("simdisk: CrashTest.Profile is %d; use one of the Profile constants", c.Profile)
	case c.States < 0:
		return CrashReport{}, fmt.Errorf("simdisk: CrashTest.States is %d; use 1 or more, or 0 for 256", c.States)
	case c.Crashes < 0:
		return CrashReport{}, fmt.Errorf("simdisk: CrashTest.Crashes is %d; use 1 or more, or 0 for 2", c.Crashes)
	}
	if err := c.Config.validate(); err != nil {
		return CrashReport{}, err
	}
	t := &crashTest{CrashTest: c, bay: newBay(c.Config)}
	t.States = cmp.Or(t.States, 256)
	t.Crashes = cmp.Or(t.Crashes, 2)
	err := t.live(t.bay.disk(), &Life{}, c.Run)
	t.report.Sampled += t.cut
	switch {
	case t.found != nil:
		return t.report, t.found
	case err != nil:
		return t.report, fmt.Errorf("simdisk: CrashTest.Run failed without a crash: %w", err)
	}
	return t.report, nil
}

// crashTest is a test that runs.
type crashTest struct {
	CrashTest
	bay    *bay
	report CrashReport
	found  *CrashError
	seen   map[string]int // by what Recover is given: after how many crashes, since Run went on
	left   int            // moments of Recover and states there that may still be tried, since Run went on
	cut    int            // moments of Recover of which only some states were tried
}

// changes reports whether an operation can change what a crash may leave.
func (o *Op) changes() bool {
	return o.Kind.changes() || o.Kind == Open && o.Flag&(os.O_CREATE|os.O_TRUNC) != 0
}

// live runs a life on a volume, with crashes before each change and at the end.
func (t *crashTest) live(d *disk, l *Life, f func(*Life) error) error {
	l.Volume = &Volume{d: d}
	op := 0
	d.hooks = append(d.hooks, func(o Op, when When) {
		if when == Before && o.changes() {
			op++
			t.crash(d, l, op, o.words())
		}
	})
	err := guarded(f, l)
	if err == nil {
		t.crash(d, l, 0, "the end")
	}
	return err
}

// guarded turns a panic into an error.
func guarded(f func(*Life) error, l *Life) (err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("panic: %v\n%s", p, debug.Stack())
		}
	}()
	return f(l)
}

// words describes an operation.
func (o *Op) words() string {
	name := o.Path
	if o.File != nil {
		name = o.File.name
	}
	s := o.Kind.String() + " " + name
	if o.To != "" {
		s += " to " + o.To
	}
	return s
}

// crash tries all that a crash at this moment of a life may leave: of Run first
// every state alone, and then with crashes while Recover works.
func (t *crashTest) crash(d *disk, l *Life, op int, before string) {
	if l.Crashes == 0 {
		t.report.Ops++
	}
	if l.Crashes == t.Crashes || !t.better(l, false) || l.Crashes > 0 && !l.deep {
		return
	}
	at := Crash{Op: op, Before: before}
	if l.Crashes > 0 {
		t.crashAgain(d, l, at)
		return
	}
	t.seen, t.left = map[string]int{}, 4*t.States
	states, all := d.crashStates(t.bay, t.Profile, t.States)
	for _, s := range states {
		t.seen[s.digest+strings.Join(l.promises, "\x00")] = 0
		t.lose(s, l, at, false)
	}
	t.kill(d, l, at, false)
	if t.Crashes > 1 {
		t.kill(d, l, at, true)
		for i := range states { // from all over, in case not all get their turn
			t.lose(states[i*7919%len(states)], l, at, true)
		}
	}
	if !all || t.left < 0 {
		t.report.Sampled++
	}
}

// crashAgain tries what a crash while Recover works may leave, as far as the
// budget of the moment of Run allows.
func (t *crashTest) crashAgain(d *disk, l *Life, at Crash) {
	if t.left--; t.left < 0 {
		return
	}
	states, all := d.crashStates(t.bay, t.Profile, max(t.States/8, 8))
	if !all {
		t.cut++
	}
	for _, s := range states {
		key := s.digest + strings.Join(l.promises, "\x00")
		if after, ok := t.seen[key]; ok && after <= l.Crashes {
			continue
		}
		if t.left--; t.left < 0 {
			return
		}
		t.seen[key] = l.Crashes
		t.report.Recovered++
		t.lose(s, l, at, true)
	}
}

// lose has Recover start after a power loss; deep says that more crashes follow.
func (t *crashTest) lose(s *CrashState, l *Life, at Crash, deep bool) {
	if !t.better(l, false) || deep && t.left < 0 {
		return
	}
	at.Fates = s.Fates()
	t.recover(s.base.crashed(t.bay, s.names, s.values), l, at, deep)
}

// kill has Recover start after a kill, if that leaves something that a power loss
// does not.
func (t *crashTest) kill(d *disk, l *Life, at Crash, deep bool) {
	if d.pendingCount() == 0 || !t.better(l, true) {
		return
	}
	at.Kill = true
	t.recover(d.fork(t.bay), l, at, deep)
}

// recover starts the next life.
func (t *crashTest) recover(d *disk, l *Life, at Crash, deep bool) {
	if l.Crashes > 0 || !deep {
		t.report.States++
	}
	next := &Life{
		killed: l.killed || at.Kill, deep: deep,
		Crashes: l.Crashes + 1, promises: l.promises, story: append(slices.Clip(l.story), at),
	}
	if err := t.live(d, next, t.Recover); err != nil && t.better(l, at.Kill) {
		t.found = &CrashError{Crashes: next.story, Promised: next.Promised(), Err: err}
	}
}

// better reports whether a finding after one more crash in this life would be
// simpler than the one that there is: with fewer crashes, or as many and no kill.
func (t *crashTest) better(l *Life, kill bool) bool {
	if t.found == nil {
		return true
	}
	cost := func(crashes int, kill bool) int {
		if kill {
			return 2*crashes + 1
		}
		return 2 * crashes
	}
	kill = kill || l.killed
	return cost(l.Crashes+1, kill) < cost(len(t.found.Crashes), t.found.Crashes[0].Kill)
}
