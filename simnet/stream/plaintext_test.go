package stream_test

import (
	"testing"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simnet"
	"github.com/hmdsefi/faultline/simnet/stream"
)

// The runs of a search have neither a full trace nor a tap, so they keep nothing of a TLS record.
func TestOnlyObservedRunsKeepPlainText(t *testing.T) {
	record, text := pattern(1000), pattern(978)
	for _, c := range []struct {
		name     string
		level    kernel.Level
		isTapped bool
		keeps    bool
	}{
		{"search", kernel.LevelHash, false, false},
		{"full trace", kernel.LevelFull, false, true},
		{"tap", kernel.LevelHash, true, true},
	} {
		w := newWorld(t, kernel.Config{Level: c.level}, simnet.Link{}, stream.Config{})
		if c.isTapped {
			w.streams.Tap(func(stream.Transfer) {})
		}
		if n := testing.AllocsPerRun(10, func() { w.streams.NoteEncrypted(record, text) }); (n > 0) != c.keeps {
			t.Errorf("%s: a record takes %v allocations", c.name, n)
		}
		w.run(ms)
	}
}
