package faultline

import (
	"encoding/hex"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
)

func goldenRecipe(t *testing.T, seed uint64) runConfig {
	t.Helper()
	opt, err := Options{Duration: 6 * time.Second}.complete()
	if err != nil {
		t.Fatal(err)
	}
	return runConfig{Config: run.Config{Seed: seed}, opt: opt, setup: func(w *World) {
		w.Role("busy", func(n *Node) bool { e, _ := programOf(n); return e.seen%2 == 0 })
		cluster(w, nil)
	}}
}

func hashOf(t *testing.T, r runConfig) string {
	t.Helper()
	x := r.execute(time.Time{})
	if x.Failure != nil || x.SetupErr != nil {
		t.Fatal(x.Failure, x.SetupErr)
	}
	return hex.EncodeToString(x.End.Hash[:])
}

// The golden hashes are of a small cluster under all default faults. They may
// change when any module below changes what it traces or draws; never from
// machine to machine, nor with the Go release. UPDATE_GOLDEN=1 writes them
// anew.
func TestGoldenHashes(t *testing.T) {
	var b strings.Builder
	for seed := range uint64(24) {
		fmt.Fprintf(&b, "%s %s\n", env.FormatSeed(seed), hashOf(t, goldenRecipe(t, seed)))
	}
	path := filepath.Join("testdata", "golden", "hashes.txt")
	if os.Getenv("UPDATE_GOLDEN") == "1" {
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(b.String()), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	want, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if b.String() != string(want) {
		t.Errorf("hashes differ:\n got:\n%s\n want:\n%s", b.String(), want)
	}
}

func TestSameSeedSameHashManyTimes(t *testing.T) {
	runs := 100
	if os.Getenv("THOROUGH") != "" {
		runs = 10_000
	}
	r := goldenRecipe(t, 5)
	want := hashOf(t, r)
	for i := range runs {
		r.Level = kernel.Level(i % 2) // recording must change nothing
		if got := hashOf(t, r); got != want {
			t.Fatalf("run %d: hash %s, before %s", i, got, want)
		}
	}
	r.Seed++
	if hashOf(t, r) == want {
		t.Error("another seed has the same hash")
	}
}
