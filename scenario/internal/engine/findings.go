package engine

import (
	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/script"
)

// Script implements [findings.Engine].
func (r *runner) Script() *script.Scenario { return r.model.Scenario }

// Spec implements [findings.Engine].
func (r *runner) Spec() *judge.Spec { return &r.model.Spec }
