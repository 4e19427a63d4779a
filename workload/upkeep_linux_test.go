package workload_test

import (
	"bytes"
	"io"
	"net/http"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/workload"
)

// addGossip adds a server that sends some bytes to another server every second.
func addGossip(w *faultline.World, size func() int64) {
	w.GoServer("listener", func(*faultline.Node) {
		_ = http.ListenAndServe(":80", http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { _, _ = io.Copy(io.Discard, r.Body) }))
	})
	w.GoServer("gossip", func(*faultline.Node) {
		for range time.Tick(time.Second) {
			if response, err := http.Post("http://listener", "", bytes.NewReader(make([]byte, size()))); err == nil {
				_ = response.Body.Close()
			}
		}
	})
}

func TestGossipKeepsValuesSmall(t *testing.T) {
	if testing.Short() {
		t.Skip("builds a test binary with the simulated runtime")
	}
	faultline.ContinueSimulated(t)
	for _, c := range []struct {
		name        string
		gossipsAll  bool
		limit, want int
	}{
		{name: "the whole state", gossipsAll: true, want: 64 << 10},
		{name: "a limit of the test", gossipsAll: true, limit: 256 << 10, want: 256 << 10},
		{name: "noise", want: 2 << 20},
	} {
		var largest atomic.Int64
		_, err := faultline.Once(faultline.Options{}, 1, func(w *faultline.World) {
			addWebStore(w, design{})
			keys := webKeys()
			keys.Put = func(call workload.Call, key, value string) error {
				largest.Store(max(largest.Load(), int64(len(value))))
				return webKeys().Put(call, key, value)
			}
			workload.Add(w, workload.Options{Takeover: time.Second / 2, Without: workload.Progress, LargestValue: c.limit}, keys)
			addGossip(w, func() int64 {
				if c.gossipsAll {
					return largest.Load()
				}
				return 100_000
			})
			w.Faults(nil)
		})
		if got := largest.Load(); err != nil || got != int64(c.want) {
			t.Errorf("%s: the largest value has %d bytes (%v), want %d", c.name, got, err, c.want)
		}
	}
}

func TestLogGetsLargeEntriesOnlyLate(t *testing.T) {
	if testing.Short() {
		t.Skip("builds a test binary with the simulated runtime")
	}
	faultline.ContinueSimulated(t)
	const phase = 30 * time.Second
	var ofKeys, ofLog int
	faultline.Run(t, faultline.Options{Seeds: 6, Duration: phase + time.Second, QuietFor: time.Second}, func(w *faultline.World) {
		note := func(largest *int, value string) {
			if isFirstRun := w.Sim().Node("client") != nil; !isFirstRun && w.Sim().Now().Sub(0) < phase-2*time.Second {
				*largest = max(*largest, len(value))
			}
		}
		addWebStore(w, design{})
		keys, log := webKeys(), api.Log("POST /append", "GET /read")
		put, add := keys.Put, log.Append
		keys.Put = func(c workload.Call, key, value string) error {
			note(&ofKeys, value)
			return put(c, key, value)
		}
		log.Append = func(c workload.Call, entry string) error {
			note(&ofLog, entry)
			return add(c, entry)
		}
		workload.Add(w, workload.Options{Takeover: time.Second / 2, Without: workload.Progress}, keys, log)
		brief := fault.Span{Min: time.Second / 10, Max: time.Second / 5}
		w.Faults(fault.Rules{{Kind: fault.Pause, Every: time.Second / 2, For: brief, Target: fault.Target{Nodes: []string{"n2"}}}})
	})
	if ofKeys <= 4<<10 || ofLog > 4<<10 {
		t.Errorf("early values have up to %d bytes, and early entries %d; want only the values above 4 KiB", ofKeys, ofLog)
	}
}
