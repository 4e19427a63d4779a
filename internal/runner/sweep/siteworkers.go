package sweep

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/sweep/pool"
	"github.com/hmdsefi/faultline/simgo/debugger"
)

// siteRequest asks a worker for a run of the search of call sites.
type siteRequest struct {
	Seed  uint64
	At    *run.AtSites
	Known []string // sites that need no more trials

	call *pool.Call // nil until a worker has the request
}

// addSites adds what the search needs of a run that has passed. Only a first fault reveals sites.
func (v *verdict) addSites(r *siteRequest, x *run.Result) {
	last := r.At.Faults[len(r.At.Faults)-1]
	for _, f := range x.System.Injector.Faults() {
		if id, _, _ := strings.Cut(f.ID, "/"); id == last.ID { // a fault of the start-up phase has a suffix
			v.Outcome = f.Outcome
		}
	}
	if len(r.At.Faults) == 1 {
		v.Revealed, _ = x.System.Survey.Trials(0, r.Known)
	}
}

// siteWorkers make runs of the search ahead of time. Like [workers], they only vouch for runs that pass.
type siteWorkers struct {
	t     *testing.T
	width int
	began time.Time
	runs  int        // before the pool
	pool  *pool.Pool // nil until it pays off
}

// await returns a worker's verdict on the first request, and lets the workers go on with the others. It returns nil
// if the caller has to make the run.
func (w *siteWorkers) await(requests []*siteRequest) *verdict {
	if w == nil || !w.start(len(requests)) {
		return nil
	}
	first := requests[0]
	for w.feed(requests); first.call != nil && !first.call.Done(); w.feed(requests) {
		w.pool.Wait()
	}
	v := verdictOf(first.call)
	first.call = nil
	return v
}

// start starts the workers if that pays off for the runs that are left, and reports whether they were started.
func (w *siteWorkers) start(left int) bool {
	if w.pool != nil {
		return true
	}
	if w.runs++; w.runs == 1 {
		w.began = time.Now()
	}
	took := time.Since(w.began)
	paysOff := took >= workersAfter && took/time.Duration(w.runs)*time.Duration(left) >= workersAfter
	if paysOff && w.width > 1 && !debugger.Attached() {
		w.pool = pool.Start(w.t, pool.Options{Size: w.width})
	}
	return w.pool != nil
}

// feed gives the next requests to the workers that have too few.
func (w *siteWorkers) feed(requests []*siteRequest) {
	for n := range leastQueued {
		for _, p := range w.pool.Workers() {
			next := slices.IndexFunc(requests, func(r *siteRequest) bool { return r.call == nil })
			if calls, ready := p.Load(); ready && calls <= n && next >= 0 {
				requests[next].call = send(p, request{Sites: requests[next]})
			}
		}
	}
}

func (w *siteWorkers) close() {
	if w != nil && w.pool != nil {
		w.pool.Close(leaveTime)
	}
}
