// Package settings has a bug that only a kill between two calls shows. The tests of faultline sweep look for it.
package settings

import (
	"os"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
)

func TestSettings(t *testing.T) {
	faultline.Run(t, faultline.Options{}, func(w *faultline.World) {
		w.GoServer("app", func(*faultline.Node) {
			if text, err := os.ReadFile("settings"); err == nil && len(text) == 0 {
				w.Fail("the settings are whole", "the file is empty")
			}
			time.Sleep(time.Second)
			_ = os.WriteFile("settings", []byte("dark"), 0o600)
			select {}
		})
		w.Faults(fault.Default().Only(fault.Kill))
	})
}
