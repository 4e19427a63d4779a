package shop

import (
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"

	"github.com/hmdsefi/faultline/docs/examples/shop/internal/planted"
)

// rollback upgrades the ledger from its last release to the working tree, and rolls it back.
func rollback(bug planted.Bug) func(*faultline.World) {
	return func(w *faultline.World) {
		deploy(w, bug, w.Command("ledger", "./cmd/ledger@v1.0.0").Version("next", "./cmd/ledger"))
		w.Faults(append(fault.Default(), fault.Rule{Kind: fault.Upgrade, Profiles: []string{"next"},
			Every: 4 * time.Second, For: fault.Span{Min: time.Second, Max: 3 * time.Second}, Target: fault.Target{Nodes: []string{"ledger"}}}))
	}
}

func TestRollback(t *testing.T) { faultline.Run(t, options, rollback("")) }

func TestFindsNewFormat(t *testing.T) { finds(t, takesOrders, rollback(planted.NewFormat)) }
