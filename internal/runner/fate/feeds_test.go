package fate

import (
	"testing"

	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/world/machines"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simdisk"
	"github.com/hmdsefi/faultline/simnet"
	"github.com/hmdsefi/faultline/simnet/stream"
)

func TestSlowSubscriberGetsTheLineOfItsValue(t *testing.T) {
	sim := kernel.New(kernel.Config{})
	at := history.Point{Event: 100} // long after all sends
	delivery := run.Call{Operation: &history.Operation{ID: 1, Process: "subscriber", Status: history.OK, Invoke: at, Return: at}}
	delivery.IsDelivery, delivery.Delivered, delivery.Since = true, "w0-c0-2z", 99
	f := &Follower{machines: machines.New(sim, simnet.Config{}, simdisk.Config{}, false)}
	f.add(&run.Violation{Witness: &delivery})
	for i, value := range []string{"w0-c0-1z", "w0-c0-2z", "w0-c0-3z"} {
		code := &kernel.Code{Stack: []kernel.Frame{{File: "watch.go", Line: i + 1}}, IsUsers: true}
		f.noteSend(channel{from: "n1", to: "subscriber"}, []byte(value), stream.Author{Code: code})
	}
	if r, _ := f.wire.responseTo(&delivery); placeOf(r.code) != "watch.go:2" {
		t.Errorf("the line is %q", placeOf(r.code))
	}
}
