package main

import "testing"

func TestCheckPins(t *testing.T) {
	const failed = "--- FAIL: TestStore/pin=old (0.01s)\n"
	for printed, want := range map[string]bool{
		failed: true,
		"ok":   false,
		failed + "the pin no longer reproduces its failure": false,
		failed + "this is not the pinned failure":           false,
		failed + "the setup is wrong, nothing was run":      false,
	} {
		if err := checkPins(printed, 1); (err == nil) != want {
			t.Errorf("checkPins(%q) = %v", printed, err)
		}
	}
}
