// Package hidden has failures that a sweep could easily miss.
package hidden

import (
	"testing"
	"time"

	"github.com/hmdsefi/faultline/faultline"
)

// TestTwoBugs has a frequent failure, and a rare one that is reported through t.
func TestTwoBugs(t *testing.T) {
	faultline.Run(t, faultline.Options{KeepGoing: true}, func(w *faultline.World) {
		w.Client("c", func(c *faultline.Client) {
			c.Sleep(time.Second)
			switch w.Seed() % 8 {
			case 5:
				t.Error("the balance is wrong")
			case 0, 1, 2, 3, 4, 6:
				w.Fail("once", "payment 7 applied twice")
			}
		})
	})
}

// TestNoFixture fails before it calls Run.
func TestNoFixture(t *testing.T) { t.Fatal("accounts.json is missing") }
