package machines

import (
	"testing"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simdisk"
	"github.com/hmdsefi/faultline/simnet"
)

func TestOnlyWritesAfterTheSetupCount(t *testing.T) {
	s := New(kernel.New(kernel.Config{}), simnet.Config{}, simdisk.Config{}, false)
	m := s.Add("n1", Callback, Idle)
	if err := m.Disk.WriteFile("config", []byte("x"), 0o644); err != nil {
		t.Fatal(err)
	}
	s.EndSetup()
	if _, err := m.Disk.ReadFile("config"); err != nil || m.HasWritten() {
		t.Errorf("after a read: %v, and HasWritten is %v", err, m.HasWritten())
	}
	if err := m.Disk.Mkdir("data", 0o755); err != nil || !m.HasWritten() {
		t.Errorf("after a change: %v, and HasWritten is %v", err, m.HasWritten())
	}
}
