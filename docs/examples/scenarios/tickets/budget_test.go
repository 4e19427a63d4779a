package main

import (
	"testing"

	"github.com/hmdsefi/faultline/docs/examples/scenarios/internal/findings"
)

func TestSmallBudgetNamesALargerBudget(t *testing.T) {
	findings.Run(t, "TestSteps", "STEPS=read renew", "FAULTLINE_BUDGET=50ms").Expect(t, false,
		`the first round is not complete; FAULTLINE_BUDGET=\w+ should finish it`)
}

func TestPassSaysThatItHadFewSeeds(t *testing.T) {
	findings.Run(t, "TestSteps", "STEPS=read renew", "FAULTLINE_SEEDS=1").Expect(t, false,
		"no race and no call site was tried, because the test has only 1 seed")
}

func TestEarlyStopNamesItsSetting(t *testing.T) {
	findings.Run(t, "TestSteps", "STEPS=read renew", "BUG=lost-renewal", untilFirstFinding).Expect(t, true,
		"the search stopped at a failure; unset FAULTLINE_KEEP_GOING")
}
