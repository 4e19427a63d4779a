package main

import (
	"os"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/services/postgres"
)

// TestResetShare measures which share of a seed goes to restoring, starting and stopping the database.
// It only reports, because real time decides no test. It is no benchmark, because those cannot run
// programs.
func TestResetShare(t *testing.T) {
	if os.Getenv("MEASURE") == "" {
		t.Skip("set MEASURE=1")
	}
	faultline.ContinueSimulated(t)
	timed := func(seed uint64, setup func(w *faultline.World)) time.Duration {
		began := time.Now()
		if out, err := faultline.Once(options, seed, setup); err != nil || out.Failure != nil {
			t.Fatal(err, out.Failure)
		}
		return time.Since(began)
	}
	idle := func(w *faultline.World) { postgres.Add(w, "db", postgres.Options{Migrations: "migrations"}) }
	timed(0, idle) // these apply the schema
	timed(0, deployment(""))
	const seeds = 20
	var reset, whole time.Duration
	for seed := range uint64(seeds) {
		reset, whole = reset+timed(seed, idle), whole+timed(seed, deployment(""))
	}
	t.Logf("a reset takes %v and a seed %v: %.2f", reset/seeds, whole/seeds, float64(reset)/float64(whole))
}
