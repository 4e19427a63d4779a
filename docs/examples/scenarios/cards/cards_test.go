package main

import (
	"testing"

	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/scenario"
)

func TestCards(t *testing.T) {
	scenario.Run(t, faultline.Options{}, func(w *faultline.World, s *scenario.Scenario) {
		w.Command("cards", ".").Ready(faultline.Listens(8080)) // the main package, unmodified
		api := s.HTTP("http://cards:8080")
		api.Step("POST /cards/ann/top-up", "")
		api.Step("POST /cards/ann/pay", "")
		api.Read("GET /cards/ann")
	})
}
