package mutant

import "github.com/hmdsefi/faultline/internal/runner/run"

// WithoutFaults returns a run with the same seed that has no faults, and no stalls.
func WithoutFaults(c run.Config) run.Config {
	c.Experiment, c.InOrder = new(faultless), true
	return c
}

// faultless is the experiment that arms nothing.
type faultless struct{}

func (*faultless) Name() string                     { return "faultless" }
func (*faultless) Conditions() run.Conditions       { return run.Conditions{HasNoFaults: true} }
func (*faultless) Arm(run.Stage) (run.Armed, error) { return run.Armed{}, nil }
func (*faultless) Observe(*run.Result) any          { return nil }
func (*faultless) Aim() run.Aim                     { return run.Aim{} }
