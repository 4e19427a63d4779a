package service

import (
	"os"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
)

// Only a fault between the two writes leaves half a record.
func TestRecordIsWhole(t *testing.T) {
	faultline.Run(t, faultline.Options{Duration: 10 * time.Second}, func(w *faultline.World) {
		w.GoServer("journal", func(*faultline.Node) {
			if text, _ := os.ReadFile("journal"); len(text)%2 == 1 {
				panic("the journal has half a record")
			}
			f, _ := os.OpenFile("journal", os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
			for range time.Tick(time.Second) {
				_, _ = f.WriteString("(")
				_, _ = f.WriteString(")")
			}
		})
		w.Faults(fault.Default().Without(fault.PowerLoss, fault.Outage, fault.CrashRecovery))
	})
}
