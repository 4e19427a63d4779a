package findings

import (
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"testing"
)

func TestFailuresAreJoinedByCause(t *testing.T) {
	const (
		unsynced = `power loss | unsynced "db on app"`
		killed   = `kill | promise "is whole" | steps "a" | fields "n"`
		hungUp   = `failed or slow call | promise "is whole" | steps "a" | fields "n"`
		further  = killed + ` "m"`
		report   = ""
	)
	// Each failure has its check and its cause. Each finding has its last seed, its count and its state.
	for name, c := range map[string]struct {
		failures []string
		want     string
	}{
		"one file":        {[]string{"a " + unsynced, "b " + unsynced, report, "c " + unsynced}, "[0 3 known]"},
		"mildest is told": {[]string{"a " + killed, "b " + hungUp, "c " + further}, "[1 3 new]"},
		"a further field": {[]string{"a " + killed, report, "b " + further}, "[2 1 new 0 1 known]"},
		"the same words":  {[]string{"a " + unsynced, report, "a " + killed, "a " + killed}, "[3 2 new 0 1 known]"},
		"an older file":   {[]string{"a", report, "a " + unsynced, "a " + killed, "b " + unsynced}, "[3 4 known]"},
	} {
		t.Run(name, func(t *testing.T) {
			file, err := OpenForSweep(filepath.Join(t.TempDir(), DefaultFile))
			if err != nil {
				t.Fatal(err)
			}
			test := Test{Name: "TestA"}
			errs := []error{file.AddTest(&test)}
			for i, text := range c.failures {
				if text == report {
					errs = append(errs, file.EndSweep([]int64{1}), file.BeginSweep())
					continue
				}
				check, cause, hasCause := strings.Cut(text, " ")
				x := Failure{Signature: Signature{Check: check}, Seed: fmt.Sprint(i), Seeds: 1}
				if hasCause {
					x.Cause.Entry = "TestA | trigger: " + cause
				}
				_, err = file.Save(test, Result{Failures: []Failure{x}})
				errs = append(errs, err)
			}
			list, err := file.Findings()
			var got []any
			for _, f := range list {
				got = append(got, f.Last, f.Seeds, f.State)
			}
			if err := errors.Join(append(errs, err, file.Close())...); err != nil || fmt.Sprint(got) != c.want {
				t.Errorf("got %v and the error %v, want %s", got, err, c.want)
			}
		})
	}
}
