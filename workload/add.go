package workload

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/workload/internal/baseline"
	"github.com/hmdsefi/faultline/workload/internal/check"
	"github.com/hmdsefi/faultline/workload/internal/client"
	"github.com/hmdsefi/faultline/workload/internal/cluster"
	"github.com/hmdsefi/faultline/workload/internal/ops"
	"github.com/hmdsefi/faultline/workload/internal/spec"
	"github.com/hmdsefi/faultline/workload/internal/traffic"
)

// defaultBudget is the budget of a test that sets none.
const defaultBudget = 2 * time.Minute

// Workload is an argument of [Add]. [Keys], [Counter], [Log], [Queue], [Lock], [Set], [Stream], [Transactions] and [Expiry] have clients.
// [Admin], [Members] and [Backup] have operators. [Needs] and [Retention] declare what the system does by design.
type Workload interface {
	// addTo checks the argument, and adds it to a run.
	addTo(t *test) error
}

// Add adds the clients and the checks of some workloads to a world. Call it once, in the setup of [faultline.Run], after the
// servers were added. A mistake in the arguments is a setup error.
//
// Add also changes the faults and two defaults:
//
//   - The faults are [fault.Default], [fault.LongOutages] and [fault.Operations], unless the setup calls [faultline.World.Faults].
//     While [Progress] is promised, the kinds of outage among the faults also keep servers outside of the core. [Options.Survives],
//     [Members] and a second version of the servers add their own faults.
//   - The rules of the package fault get rarer and longer with a slow takeover, see [fault.Rules.AtPace].
//   - The length of a run follows from the takeover, unless [faultline.Options] has a Duration or a QuietFor. In any case
//     the run goes on until the replicas have been compared.
//   - The budget is two minutes, unless FAULTLINE_BUDGET or the number of seeds is set.
func Add(w *faultline.World, opt Options, workloads ...Workload) {
	t, err := newTest(w, opt, workloads)
	if err != nil {
		w.Sim().Misuse(fmt.Errorf("workload: %w", err))
		return
	}
	t.assemble()
}

// object is what a workload with clients works on in one run. Each stage asks it for its own part.
type object interface {
	baseline.Workload
	traffic.Workload
	check.Model
}

// learner is an object that chooses its operations by the outcomes of earlier ones.
type learner interface {
	// learn is told of each of its operations that has ended.
	learn(op *history.Operation)
}

// row says what the runner must know of a workload.
type row struct {
	outline string          // says which functions and requests it has
	writes  []*ops.Function // whose success shows a takeover
	checks  []string        // that only some workloads have
}

// test is what one call of [Add] has declared, and the stages that it has made of that.
type test struct {
	*cluster.Cluster
	opt      Options
	declared run.Workload

	objects    []object
	admins     []ops.Admin
	backups    *backups     // may be nil
	restoresTo *kernel.Node // the spare of those backups; may be nil
	outline    string       // says what the baseline depends on
	checks     []string     // those of the rows

	isBaseline bool
	lessons    *lessons
	clients    *client.Set
	checker    *check.Checker
}

// lessons are what the baseline has seen. The other runs only read them.
type lessons struct {
	baseline.Result
	formats
}

// newTest checks the arguments of [Add], and takes them.
func newTest(w *faultline.World, opt Options, workloads []Workload) (*test, error) {
	c, err := cluster.New(w, opt.spec(), opt.Servers)
	if err = errors.Join(opt.validate(), err); err != nil {
		return nil, err
	}
	switch plan := c.Parts.Plan; {
	case plan.Workload != nil:
		return nil, errors.New("Add is called twice; pass all workloads to one call")
	case !plan.IsDefault && plan.Quiet == 0:
		return nil, errors.New("the replicas are compared in the quiet phase, and faultline.Options.QuietFor says that there is none; remove it")
	}
	t := &test{Cluster: c, opt: opt, restoresTo: restoreTarget(workloads)}
	for i, workload := range workloads {
		if isNil(workload) {
			return nil, fmt.Errorf("workload number %d is nil", i+1)
		}
		if err := workload.addTo(t); err != nil {
			return nil, err
		}
	}
	if len(t.objects) == 0 {
		return nil, errors.New("nothing is written; pass Keys or another workload to Add")
	}
	if err := errors.Join(t.checkDeclarations(), t.checkMembers(), t.checkBackup(), t.CheckServers()); err != nil {
		return nil, err
	}
	return t, nil
}

func isNil(w Workload) bool {
	value := reflect.ValueOf(w)
	return w == nil || value.Kind() == reflect.Pointer && value.IsNil()
}

// add adds the object of a workload.
func (t *test) add(o object, r row) error {
	if slices.Contains(t.Workloads, o.Name()) {
		return fmt.Errorf("%s is passed twice; a test has at most one workload of each type", o.Name())
	}
	t.objects, t.Workloads = append(t.objects, o), append(t.Workloads, o.Name())
	t.outline, t.checks = t.outline+o.Name()+r.outline, append(t.checks, r.checks...)
	for _, f := range r.writes {
		t.declared.Writes = append(t.declared.Writes, f.Name)
	}
	return nil
}

// levelChecks returns the checks of a workload whose reads follow [Options.Level].
func (t *test) levelChecks() []string { return check.OfLevel(t.Spec.Level) }

// isEventual reports whether the test has the level [Eventual].
func (t *test) isEventual() bool { return t.Spec.Level == spec.Eventual }

// required returns an error for the first function that is nil.
func required(first, second *ops.Function, hasFirst, hasSecond bool) error {
	switch {
	case !hasFirst:
		return fmt.Errorf("%s is nil; it is required", first.Field)
	case !hasSecond:
		return fmt.Errorf("%s is nil; it is required", second.Field)
	}
	return nil
}

// unsureValues returns the values that a function has sent with an unknown outcome so far.
func (t *test) unsureValues(f *ops.Function) (values []string) {
	for _, op := range t.clients.History.All {
		if f.Is(op) && op.Status == history.Unknown {
			values = append(values, ops.ValuesIn(op)...)
		}
	}
	return values
}
