package main

import (
	"testing"

	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/scenario"
)

func TestTallyUpgrade(t *testing.T) {
	scenario.Run(t, faultline.Options{}, func(w *faultline.World, s *scenario.Scenario) {
		w.Command("tally", ".").Ready(faultline.Listens(8080))
		w.Faults(nil)
		s.UpgradeFrom("v1.0.0")
		api := s.HTTP("http://tally:8080")
		api.Step("POST /votes", "")
		api.Read("GET /votes")
	})
}
