package scenario

import (
	"testing"

	"github.com/hmdsefi/faultline/internal/runner/run"
)

func TestOnlyTheStruckStepHasASuspect(t *testing.T) {
	at := &run.AtSites{Step: "pay", Suspect: "rename"}
	for blamed, want := range map[string]string{"pay": "rename is kept", "order": "", "": ""} {
		c := &customer{blamed: blamed, broken: isKept}
		if got := c.result(at).Blame.Suspect; got != want {
			t.Errorf("a failure of %q has the suspect %q, want %q", blamed, got, want)
		}
	}
}
