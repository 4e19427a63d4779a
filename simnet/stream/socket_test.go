package stream_test

import (
	"bytes"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simnet"
	"github.com/hmdsefi/faultline/simnet/stream"
)

// dialer has the sockets of a process that only dials.
type dialer struct{ stream.Sockets }

// segmentsOfWrite returns how many segments a machine with sockets sends for one write.
func segmentsOfWrite(t *testing.T, cfg stream.Config, size int) (segments int) {
	t.Helper()
	w := newWorld(t, kernel.Config{Seed: 1}, simnet.Link{FIFO: true}, cfg)
	w.net.Watch(func(_ *kernel.Node, op simnet.Operation, when simnet.When, m simnet.Message) {
		if op == simnet.Sending && when == simnet.After && m.Name == "data" {
			segments++
		}
	})
	var got []byte
	w.on("b", func(p *kernel.Proc, h *stream.Host) {
		l, _ := h.Listen("sink", nil)
		if c, err := l.AcceptWait(p); err == nil {
			got, _ = readAll(p, c)
		}
	})
	w.on("a", func(p *kernel.Proc, h *stream.Host) {
		h.UseSockets(dialer{})
		p.Sleep(ms)
		if c, err := h.DialWait(p, "b", "sink"); err == nil {
			_, _ = c.WriteWait(p, pattern(size)) // the reader shows what is missing
			c.Close()
		}
	})
	if w.run(time.Minute); !bytes.Equal(got, pattern(size)) {
		t.Errorf("%d of %d bytes have arrived, or other bytes", len(got), size)
	}
	return segments
}

func TestLargeWritesOfSocketsTakeFewSegments(t *testing.T) {
	const usual = 1400
	for name, c := range map[string]struct {
		cfg               stream.Config
		size, least, most int
	}{
		"a small write":              {stream.Config{}, 20 * usual, 20, 20},
		"a large write":              {stream.Config{}, 1000 * usual, 90, 200},
		"a segment size that is set": {stream.Config{Segment: usual}, 1000 * usual, 1000, 1100},
	} {
		if got := segmentsOfWrite(t, c.cfg, c.size); got < c.least || got > c.most {
			t.Errorf("%s takes %d segments, want %d to %d", name, got, c.least, c.most)
		}
	}
}
