package main

import (
	"fmt"
	"regexp"
)

var (
	failedPin = regexp.MustCompile(`--- FAIL: \w+/pin=old`)
	// A pin also fails if only a schedule near it fails, or if its run has another failure.
	changedPin = regexp.MustCompile(`the pin no longer reproduces|(is not|may not be) the pinned failure|the setup is wrong`)
)

// checkPins reads the output of tests, and expects that so many pins have reproduced their own failures.
func checkPins(printed string, want int) error {
	if sign := changedPin.FindString(printed); sign != "" {
		return fmt.Errorf("a pin of the baseline has lost its meaning (%q):\n%s", sign, printed)
	}
	if got := len(failedPin.FindAllString(printed, -1)); got != want {
		return fmt.Errorf("%d of %d pins of the baseline still fail:\n%s", got, want, printed)
	}
	return nil
}
