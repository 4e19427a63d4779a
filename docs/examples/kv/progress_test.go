package kv

import (
	"errors"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/history"
)

// TestProgress runs the store under all faults, with pauses between them. Writes go on while
// these leave a majority alone.
func TestProgress(t *testing.T) {
	opt := options()
	opt.Seeds = 20 // the nightly workflow runs more
	faultline.Run(t, opt, func(w *faultline.World) {
		setup(Bugs{}, Faults().Rarer(4))(w)
		w.Progress("writes go on", 3*time.Second, func(since time.Duration) error {
			for op := range w.History().All() {
				if op.Input.(Op).Kind == "put" && op.Status == history.OK && op.Return.Time > since {
					return nil
				}
			}
			return errors.New("no put has succeeded")
		})
	})
}
