package main

import "testing"

// Only a search that has ended by itself counts as finished.
func TestOutcome(t *testing.T) {
	const small = "the shrunk run fails in the same way with only 1 of 12 faults:\n"
	for output, want := range map[string]bool{
		small: true,
		"it fails in the same way without faults:\n":                            true,
		small + "shrinking ran out of time; FAULTLINE_SHRINK=2m may leave less": false,
		"ok  	example	0.1s": false,
	} {
		if left, finished := outcome(output); finished != want {
			t.Errorf("%q: got %q and %v, want %v", output, left, finished, want)
		}
	}
}
