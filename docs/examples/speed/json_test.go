package speed

import (
	"encoding/json"
	"testing"

	"github.com/hmdsefi/faultline/faultline"
)

// Package json looks up the type of each value in a sync.Map, deep in its own calls. The simulator must find out
// whether that lookup is an interleaving point.

// jsonEncoding compares the same encoding on a node and outside of a simulation. Only some seeds have interleaving points in the
// standard library, so it takes several.
func jsonEncoding(b *testing.B) {
	const seeds = 8
	b.Run("ours", func(b *testing.B) {
		measure(b, func(b *testing.B, documents int) {
			for seed := range uint64(seeds) {
				encodeOnNode(b, seed, documents/seeds)
			}
		})
	})
	b.Run("base", func(b *testing.B) { measure(b, encode) })
}

func encodeOnNode(b *testing.B, seed uint64, documents int) {
	hasEnded := false
	out, err := faultline.Once(faultline.Options{}, seed, func(w *faultline.World) {
		w.GoServer("n1", func(*faultline.Node) {
			encode(b, documents)
			hasEnded = true
		})
	})
	if err != nil || out.Failure != nil || !hasEnded {
		b.Fatal(err, out.Failure, hasEnded)
	}
}

func encode(b *testing.B, documents int) {
	var list []any
	for i := range 50 {
		list = append(list, map[string]any{"id": i, "labels": []string{"a", "b"}, "state": map[string]any{"active": true}})
	}
	for range documents {
		if _, err := json.Marshal(list); err != nil {
			b.Error(err)
		}
	}
}
