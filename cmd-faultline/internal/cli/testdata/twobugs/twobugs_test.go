// Package twobugs has the test whose findings TestAgentChecksItsFixes reads.
package twobugs

import (
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/kernel"
)

// version stands for edits. The version "edited" fixes the lease, and only moves the bug of the store to other seeds.
var version = "first"

func TestStore(t *testing.T) {
	faultline.Run(t, faultline.Options{Duration: 2 * time.Second}, func(w *faultline.World) {
		shard := w.Rand("shard").IntN(3)
		forgets := version == "first" && shard == 0 || version == "edited" && shard == 2
		w.Server("store", faultline.Main(func(n *faultline.Node, p *kernel.Proc) {
			if n.Boot() > 1 && forgets {
				w.Fail("durable", "the count is forgotten")
			}
			p.Sleep(time.Hour)
		}))
		w.Server("lease", faultline.Main(func(n *faultline.Node, p *kernel.Proc) {
			if n.Boot() > 1 && version == "first" {
				panic("the lease is held twice")
			}
			p.Sleep(time.Hour)
		}))
		w.Faults(fault.Rules{{
			Kind:   fault.Kill,
			Every:  200 * time.Millisecond,
			For:    fault.Span{Min: time.Millisecond, Max: time.Millisecond},
			Target: fault.Target{Group: "servers"},
		}})
	})
}
