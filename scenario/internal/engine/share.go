package engine

import (
	"time"

	"github.com/hmdsefi/faultline/internal/previous"
	"github.com/hmdsefi/faultline/scenario/internal/shared"
)

// Share implements [run.Cache].
func (r *runner) Share(dir string) { r.store.Share(dir) }

// observation is the result of some reference runs, with their work.
type observation[T any] struct {
	result T
	work   time.Duration
}

// observeOnce calls observe, unless some process of the test has done so for that key. It adds the
// work of those runs to a bill, and the search pays for each key once.
func observeOnce[T any](r *runner, key string, bill sharedWork, observe func() T) T {
	made := shared.Once(r.store, key, func() (*observation[T], bool) {
		before := r.observedWork
		result := observe()
		return &observation[T]{result, r.observedWork - before}, r.broken == nil
	})
	bill[key] = made.work
	return made.result
}

// obtainModel learns the model, or takes it from the process that has learned it.
func (r *runner) obtainModel() (err error) {
	m := r.model
	learned := shared.Once(r.store, modelWork, func() (*model, bool) {
		err = r.learn()
		m.referenceWork[modelWork] = sharedWork{modelWork: r.observedWork}
		return m, err == nil && r.broken == nil
	})
	if learned != m {
		m.secondReplicas = learned.secondReplicas
		r.observe(variation{surveys: true}, func(*client) {}) // This run calls the setup, and makes the first start.
		learned.scenario, learned.rules = m.scenario, m.rules
		*m = *learned
		err = r.relinkOldRelease()
	}
	if err == nil && m.failure == nil && r.broken == nil {
		m.trials = listTrials(m)
		m.attempts = attemptsByKey(m.trials)
	}
	return err
}

// relinkOldRelease finds the code of the old release, which no file can carry.
func (r *runner) relinkOldRelease() (err error) {
	if old := r.model.old; old != nil && r.broken == nil {
		old.Release, err = previous.Find(r.model.scenario.upgradeFrom.name)
		r.releases = append(r.releases, old)
	}
	return err
}
