package engine

import (
	"github.com/hmdsefi/faultline/scenario/internal/client"
	"github.com/hmdsefi/faultline/scenario/internal/learn"
	"github.com/hmdsefi/faultline/scenario/internal/model"
	"github.com/hmdsefi/faultline/scenario/internal/reference"
	"github.com/hmdsefi/faultline/scenario/internal/shared"
	"github.com/hmdsefi/faultline/scenario/internal/upgrade"
)

// Share implements [run.Cache].
func (r *runner) Share(dir string) { r.store.Share(dir) }

// knowledge is what one process of a test learns for all of them.
type knowledge struct {
	model *model.Model
	old   *upgrade.OldRelease // nil without an upgrade
}

// obtainModel learns the model, or takes it from the process that has learned it.
func (r *runner) obtainModel() (err error) {
	m := r.model
	learned := shared.Once(r.store, model.LearningKey, func() (*knowledge, bool) {
		k := &knowledge{model: m}
		if err = learn.Model(m, r.references); err == nil && m.Failure == nil {
			k.old, err = r.upgrades.LearnOldRelease()
		}
		m.ReferenceWork[model.LearningKey] = model.SharedWork{model.LearningKey: r.references.TotalWork()}
		return k, err == nil && r.references.Broken == nil
	})
	if learned.model != m {
		m.SecondReplicas = learned.model.SecondReplicas
		r.references.Observe(reference.Variation{Surveys: true}, func(*client.Client) {}) // This run calls the setup, and makes the first start.
		learned.model.Scenario, learned.model.Rules = m.Scenario, m.Rules
		*m = *learned.model
		err = r.upgrades.RelinkOldRelease(learned.old)
	}
	if err == nil && m.Failure == nil && r.references.Broken == nil {
		r.listTrials()
	}
	return err
}
