package scenario

import (
	"testing"

	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/triage"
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

func TestAcceptedRaceCoversOneField(t *testing.T) {
	entryFor := func(field string) string {
		c := &customer{Scenario: new(Scenario), broken: areSerial, wrongField: field}
		return triage.RunFailure("TestShop", new(c.failureOf("two edits are serial", "two edits end like neither of their orders")))
	}
	if title := entryFor("title in GET /account"); title == entryFor("balance in GET /account") {
		t.Errorf("a lost title and a lost balance share the entry %q", title)
	}
}
