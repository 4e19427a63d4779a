// Package swept has the tests that TestSweepOfRealPackage sweeps.
package swept

import (
	"log"
	"os"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/faultline"
)

func run(t *testing.T, then func(*faultline.World)) {
	faultline.Run(t, faultline.Options{}, func(w *faultline.World) {
		w.Client("c", func(c *faultline.Client) {
			c.Sleep(time.Second)
			then(w)
		})
	})
}

func TestPasses(t *testing.T) { run(t, func(*faultline.World) {}) }

func TestFails(t *testing.T) {
	run(t, func(w *faultline.World) { w.Fail("once", "payment 7 applied twice") })
}

// TestCrashes crashes in the first seed of its list.
func TestCrashes(t *testing.T) {
	run(t, func(*faultline.World) {
		if os.Getenv("FAULTLINE_FROM") == "0" {
			log.Fatal("entry 7 is corrupt")
		}
	})
}
