// Package hidden has failures that a sweep could easily miss.
package hidden

import (
	"log"
	"os"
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

// TestDies meets a property only in the first seed of its list. The second seed ends the same process.
func TestDies(t *testing.T) {
	first := os.Getenv("FAULTLINE_FROM") == "0"
	seeds := map[uint64]bool{}
	faultline.Run(t, faultline.Options{}, func(w *faultline.World) {
		seeds[w.Seed()] = true
		w.Sometimes("the first seed ran", func() bool { return first && len(seeds) == 1 })
		w.Sometimes("the moon is full", func() bool { return false })
		w.Client("c", func(c *faultline.Client) {
			c.Sleep(time.Second)
			if first && len(seeds) == 2 {
				log.Fatal("the process ends")
			}
		})
	})
}

// TestNoFixture fails before it calls Run.
func TestNoFixture(t *testing.T) { t.Fatal("accounts.json is missing") }
