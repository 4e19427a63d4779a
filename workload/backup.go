package workload

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/runner/world/image"
	"github.com/hmdsefi/faultline/internal/runner/world/machines"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/workload/internal/anomaly"
	"github.com/hmdsefi/faultline/workload/internal/liveness"
	"github.com/hmdsefi/faultline/workload/internal/ops"
	"github.com/hmdsefi/faultline/workload/internal/spec"
	"github.com/hmdsefi/faultline/workload/internal/traffic"
)

// Backup takes backups of the test's [Keys] under load and under faults. After the faults it restores some of them, and a last one.
//
// The restored data must have each write that was confirmed before its backup began. If it has a write, it must also have
// those that were confirmed before that write began. At the level [Eventual], a backup during the faults needs only the writes
// that its own server has confirmed. If faults have moved clocks, it may lack the writes of as much time, unless
// the test promises [WrongClocks].
type Backup struct {
	// Full asks c.Node for a backup. It returns the content of that backup, or its name. If it returns an error, the operator
	// tries the other servers, as for an [Admin]. Required.
	Full func(c Call) (backup string, err error)
	// Incremental returns a backup of what has changed since previous, which is the latest backup that has succeeded. It may be nil.
	Incremental func(c Call, previous string) (backup string, err error)

	// To is a spare that the backups are restored to, see [faultline.Command.Spare]. For each restore it starts with an empty
	// disk, which has only the full backup in the file /backups/0, and its incremental backups in /backups/1 and so on.
	// [faultline.Command.BeforeEachStart] can run a tool on them. A callback node leaves out the first slash.
	// To is nil if the system restores beside its live data.
	To *faultline.Node
	// Restore loads a full backup and its incremental backups at c.Node. That is To, or else the server that has taken the last of
	// them. A success says that the data is there. It may be nil.
	Restore func(c Call, backups []string) error
	// Get is like [Keys.Get] for the restored data at c.Node. Nil means Keys.Get, and needs To.
	Get func(c Call, key string) (value string, err error)
}

var (
	backupFunction      = &ops.Function{Name: "backup", Field: "Backup.Full"}
	restoreFunction     = &ops.Function{Name: "restore", Field: "Backup.Restore"}
	getRestoredFunction = &ops.Function{Name: "get-restored", Field: "Backup.Get"}
)

func (b Backup) addTo(t *test) error {
	switch {
	case t.backups != nil:
		return errors.New("Backup is passed twice; pass it once")
	case b.Full == nil:
		return errors.New("Backup.Full is nil; it is required")
	case b.To == nil && b.Get == nil:
		return errors.New("Backup has neither To nor Get, so nothing reads the restored data; add a spare, and set Backup.To")
	case b.To != nil && !slices.Contains(machines.Nodes(t.Parts.Machines.Spares()), b.To.Node):
		return fmt.Errorf("Backup.To is %s, which is no spare; add it with Command.Spare or World.GoSpare", b.To.Name())
	case !t.Spec.Durability:
		return errors.New("Options.Without drops Durability, so a Backup would need no write; remove one of them")
	}
	if b.To != nil {
		t.Injector().Ungroup(machines.Spares, b.To.Node)
	}
	t.backups = &backups{Backup: b, test: t}
	t.outline, t.checks = fmt.Sprint(t.outline, "Backup", b.Incremental != nil), append(t.checks, anomaly.Restores)
	t.admins = append(t.admins, ops.Admin{Name: backupFunction.Name, Do: func(string) ops.Operation { return t.backups.take(t.backups.mayContinue) }})
	return nil
}

// checkBackup finds the keys that a backup is about.
func (t *test) checkBackup() error {
	if t.backups == nil {
		return nil
	}
	found := each[*keys](t.objects)
	if len(found) == 0 {
		return errors.New("Backup compares the restored data with the history of Keys, and the test has none; pass Keys too")
	}
	if t.backups.keys = found[0]; t.backups.Get == nil {
		t.backups.Get = found[0].Get
	}
	return nil
}

const (
	longestChain  = 5  // of a full backup and its incremental backups
	mostRestored  = 3  // of the backups from the time with faults
	mostWitnesses = 16 // writes around backups that nothing replaces
)

// backups are those of one run. Their fields change only within the simulator.
type backups struct {
	Backup
	test *test
	keys *keys

	taken    []*backup
	failures int  // since the last success
	isBusy   bool // one backup at a time keeps the chain in order
	owed     int  // writes that the start and the end of a backup have asked for
	hasTried bool // the baseline has restored an incremental backup
}

// backup is one that has succeeded.
type backup struct {
	name        string // its output in the history
	taker       string // the server that was asked for it
	chain       []string
	isDisturbed bool // a fault has gone on when it began
}

// mayContinue reports whether the next backup is incremental. A system may refuse those until it has made a full one.
func (b *backups) mayContinue() bool {
	return b.Incremental != nil && len(b.taken) > 0 && len(b.taken[len(b.taken)-1].chain) < longestChain && b.failures < 2*len(b.test.Names)
}

// take returns the operation that takes a backup.
func (b *backups) take(isIncremental func() bool) ops.Operation {
	return ops.Operation{Function: backupFunction, Call: b.test.reading(func(c Call) (output any, err error) {
		next := backup{taker: c.Node}
		var wasBusy bool
		b.test.Simulator(func() {
			wasBusy, b.isBusy, b.owed, next.isDisturbed = b.isBusy, true, 1, len(b.test.Injector().Active()) > 0
			if isIncremental() {
				next.chain = slices.Clone(b.taken[len(b.taken)-1].chain)
			}
		})
		var content string
		switch {
		case wasBusy:
			return nil, Refused(errors.New("another backup is under way"))
		case next.chain == nil:
			content, err = b.Full(c)
		default:
			content, err = b.Incremental(c, next.chain[len(next.chain)-1])
		}
		b.test.Simulator(func() { b.note(&next, content, err) })
		return next.name, err
	})}
}

// note takes a backup that has ended.
func (b *backups) note(next *backup, content string, err error) {
	if b.isBusy, b.failures = false, b.failures+1; err != nil {
		return
	}
	kind := "full"
	if next.chain != nil {
		kind = "incremental"
	}
	next.name, next.chain = fmt.Sprintf("%s backup %d", kind, len(b.taken)+1), append(next.chain, content)
	b.taken, b.failures, b.owed = append(b.taken, next), 0, b.owed+1
}

// addClient adds the client that writes while a backup is taken, and right afterward. Nothing replaces its writes, so a gap stays visible.
func (b *backups) addClient(t *traffic.Traffic) {
	left := mostWitnesses
	t.AddRole("client-backup", traffic.Role{
		Demand: func() int { return min(b.owed, left) },
		Plan: func(r traffic.Round) traffic.Task {
			b.owed, left = max(b.owed-1, 0), left-1
			return traffic.CallAt(b.keys.WriteOnce(r.ID), []string{t.Accepting(), t.DrawServer(r.Rand)}[r.IntN(2)])
		},
	})
}

// verify takes a last backup, and restores it and some others. The servers have converged, and nothing has been overwritten since.
func (b *backups) verify(p *liveness.Patient) *anomaly.Anomaly {
	var chosen []*backup
	var clockError time.Duration
	p.Simulator(func() { chosen, clockError = b.choose(), b.test.ClockErrors().By(p.Now()) })
	p.Sleep(clockError)
	for _, g := range b.lastGoals() {
		if found := p.Reach("", g); found != nil {
			return found
		}
	}
	p.Simulator(func() { chosen = append(chosen, b.taken[len(b.taken)-1]) })
	for _, one := range chosen {
		if found := b.restore(p, one); found != nil {
			found.Workload = "Backup"
			return found
		}
	}
	return nil
}

// lastGoals returns the calls that make the last backup. The baseline demands once that both functions work.
func (b *backups) lastGoals() []liveness.Goal {
	goal := func(field string, isIncremental func() bool) liveness.Goal {
		return liveness.Goal{Next: func(string) ops.Operation { return b.take(isIncremental) }, Harm: field + " fails at every server"}
	}
	if !b.test.isBaseline || b.hasTried || b.Incremental == nil {
		return []liveness.Goal{goal("a backup", b.mayContinue)}
	}
	b.hasTried = true
	return []liveness.Goal{
		goal("Backup.Full", func() bool { return false }),
		liveness.Write(b.keys.Touch),
		goal("Backup.Incremental", func() bool { return true }),
	}
}

// choose draws some of the backups so far. Those that a fault has disturbed come first.
func (b *backups) choose() []*backup {
	if b.test.isBaseline { // it restores each of its backups when that is the last
		return nil
	}
	all := slices.DeleteFunc(slices.Clone(b.taken), func(one *backup) bool { // without a spare, a restore needs that server
		taker := b.test.Parts.Sim.Node(one.taker)
		return b.To == nil && (!slices.Contains(b.test.All(), taker) || slices.Contains(b.test.Unfit(), taker))
	})
	b.test.Parts.Sim.Stream("workload/backups").Rand().Shuffle(len(all), func(i, k int) { all[i], all[k] = all[k], all[i] })
	calm := slices.DeleteFunc(slices.Clone(all), func(one *backup) bool { return one.isDisturbed })
	all = append(slices.DeleteFunc(all, func(one *backup) bool { return !one.isDisturbed }), calm...)
	return all[:min(len(all), mostRestored)]
}

// restore restores one backup, and judges its data. It tries until the deadline, unless the verdict is certain.
func (b *backups) restore(p *liveness.Patient, one *backup) (found *anomaly.Anomaly) {
	r := restoration{backups: b, Patient: p, backup: one}
	p.Simulator(func() {
		all := p.History.Admin
		r.call = all[slices.IndexFunc(all, func(op *history.Operation) bool { return op.Output == one.name })]
	})
	if r.node = one.taker; b.To != nil {
		r.node = b.To.Name()
		defer liveness.Strike(p.Client, b.To.PowerLoss)
	}
	defer func(timeout time.Duration) { p.Timeout = timeout }(p.Timeout)
	for began := p.Now(); ; {
		waited := p.Now() - began
		p.Timeout = max(p.Timeout, waited/spec.LongPauses)
		found = r.try(max(p.Pace.Tick, waited/spec.LongPauses))
		if p.Simulator(func() { p.Verdict.Note(found) }); found.IsDecided() || waited >= p.Deadline {
			return found
		}
	}
}

// restoration is the restore of one backup.
type restoration struct {
	*backups
	*liveness.Patient
	*backup
	call *history.Operation // that has taken it
	node string             // that gets it

	isStarted, isLoaded bool
}

// try takes the steps that are left, after a pause.
func (r *restoration) try(pause time.Duration) *anomaly.Anomaly {
	if r.To != nil && !r.isStarted {
		liveness.Strike(r.Client, r.startEmpty)
	}
	r.Sleep(pause)
	if r.Restore != nil && !r.isLoaded {
		load := r.test.writing(func(c Call) error { return r.Restore(c, slices.Clone(r.chain)) })
		got := r.Call(0, ops.Operation{Function: restoreFunction, Call: load}, r.node)
		if r.isLoaded, r.isStarted = got.IsOK(), got.Status != history.Unknown; !r.isLoaded { // the server may no longer be empty
			return r.unusable(got.Operation)
		}
	}
	var byKey map[string][]*history.Operation
	r.Simulator(func() { byKey = groupByKey(r.History.Of(r.keys.Name())) })
	var reads []*history.Operation
	for _, key := range slices.Sorted(maps.Keys(byKey)) {
		got := r.Call(0, r.getRestored(key), r.node)
		for wait := r.Pace.Tick; !got.IsOK() && len(reads) > 0 && wait <= pause; wait *= 2 { // as for a rate limit
			r.Sleep(wait)
			got = r.Call(0, r.getRestored(key), r.node)
		}
		if reads = append(reads, got.Operation); !got.IsOK() {
			return r.unusable(got.Operation)
		}
	}
	var found *anomaly.Anomaly
	if r.Simulator(func() { found = r.judge(reads, byKey) }); found != nil && r.Spec.Level != spec.Linearizable {
		found.Outlook = anomaly.Open // the reads may be stale
	}
	return found
}

// startEmpty starts the spare with only the backups on its disk.
func (r *restoration) startEmpty() {
	r.To.PowerLoss()
	r.To.Disk().Wipe()
	for i, content := range r.chain {
		file, _ := image.File(fmt.Sprint("/backups/", i), content) // the name is valid
		if err := file.Write(r.To.Disk()); err != nil {
			r.Parts.Sim.Misuse(fmt.Errorf("workload: %s does not fit on the disk of %s: %w", r.name, r.To.Name(), err))
		}
	}
	r.To.Start()
	r.isStarted = true
}

func (r *restoration) getRestored(key string) ops.Operation {
	return ops.Operation{Function: getRestoredFunction, Args: ops.Keyed{Key: key}, Call: r.test.reading(func(c Call) (any, error) {
		value, err := r.Get(c, key)
		return ops.Brief(value), err
	})}
}

func (r *restoration) unusable(failed *history.Operation) *anomaly.Anomaly {
	const harm = "a backup cannot be restored"
	err := fmt.Errorf("%s\n%v\n%w", harm, r.call, anomaly.Failed(failed))
	return &anomaly.Anomaly{Check: anomaly.Restores, Harm: harm, Err: err, Outlook: anomaly.Open}
}

// judge compares the restored data with the operations on each key.
func (r *restoration) judge(reads []*history.Operation, byKey map[string][]*history.Operation) *anomaly.Anomaly {
	newest := r.call // the backup shows a moment after this call has begun
	for _, read := range reads {
		value := ops.OutputOf[string](read)
		i := slices.IndexFunc(byKey[ops.KeyOf(read)], func(op *history.Operation) bool {
			written, isWritten := writtenBy(op)
			return isWritten && written == value && op.Status != history.Fail
		})
		switch {
		case read.Output == ops.Nothing:
		case i < 0:
			return r.wrong("a backup has what no write explains", "its key never had that value", value, nil, read)
		case byKey[ops.KeyOf(read)][i].Invoke.Event > newest.Invoke.Event:
			newest = byKey[ops.KeyOf(read)][i]
		}
	}
	if write, read := r.missedBefore(r.call, reads, byKey); write != nil {
		return r.wrong("a backup lacks a confirmed write", "the write was confirmed before the backup began", valueIn(write), write, read)
	}
	if write, read := r.missedBefore(newest, reads, byKey); write != nil && !r.test.isEventual() {
		claim := fmt.Sprintf("it has %s, and lacks a write that was confirmed before that one began", human.Shorten(valueIn(newest), ops.LongestText))
		return r.wrong("a backup has a state that never was", claim, valueIn(write), write, read)
	}
	return nil
}

func valueIn(write *history.Operation) string { return ops.ArgumentsOf[ops.Keyed](write).Value }

// missedBefore returns a write that was confirmed before a call began, and the read of the restored data that lacks it. It may return nil.
func (r *restoration) missedBefore(call *history.Operation, reads []*history.Operation, byKey map[string][]*history.Operation) (write, read *history.Operation) {
	before := call.Invoke.Time - r.test.ClockErrors().By(max(call.Invoke.Time, r.call.Return.Time))
	hasConverged := r.call.Process == r.Node.Node().Name()
	for _, read := range reads {
		ofKey := byKey[ops.KeyOf(read)]
		for _, op := range slices.Backward(ofKey) {
			_, isWritten := writtenBy(op)
			isEarlier := op.Status == history.OK && op.Return.Event < call.Invoke.Event && op.Return.Time <= before
			isKnown := !r.test.isEventual() || hasConverged || ops.NodeOf(op) == r.taker
			if isWritten && isEarlier && isKnown && r.test.checker.MustLast(op) && !mayGiveWay(op, ops.OutputOf[string](read), ofKey, !r.test.isEventual()) {
				return op, read
			}
		}
	}
	return nil, nil
}

func (r *restoration) wrong(harm, claim, value string, write, read *history.Operation) *anomaly.Anomaly {
	err := fmt.Errorf("%s\n%v\n%w", harm, r.call, anomaly.Contradicts(claim, value, write, read))
	return &anomaly.Anomaly{Check: anomaly.Restores, Harm: harm, Err: err}
}

// restoreTarget returns the spare that a [Backup] among some workloads restores to, or nil.
func restoreTarget(workloads []Workload) (to *kernel.Node) {
	for _, w := range workloads {
		if b, ok := w.(Backup); ok && b.To != nil {
			to = cmp.Or(to, b.To.Node)
		}
	}
	return to
}
