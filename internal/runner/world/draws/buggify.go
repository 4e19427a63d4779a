package draws

import (
	"fmt"

	"github.com/hmdsefi/faultline/kernel"
)

// buggifyActive is the share of runs in which a place is active, in parts per
// million, as in FoundationDB.
const buggifyActive = 250_000

// buggifyPoint is one place of one node at which the code may misbehave.
type buggifyPoint struct {
	point  *kernel.ChoicePoint
	active bool
	asked  uint64
}

// RarePaths decides when the code of one node takes a rare path. The zero value is ready to use.
type RarePaths struct {
	points map[string]*buggifyPoint
}

// Take implements Node.Buggify. Unless faultsAreOn, only a replayed schedule takes the path.
func (r *RarePaths) Take(n *kernel.Node, name string, ppm uint32, faultsAreOn bool) bool {
	if name == "" || ppm > 1_000_000 {
		n.Sim().Misuse(fmt.Errorf("faultline: Buggify(%q, %d): it needs a name, and parts per million from 0 to 1000000", name, ppm))
		return false
	}
	if n.Sim().Unwinding() || !n.Alive() {
		return false
	}
	p := r.point(n, name)
	p.asked++
	drawn := int64(0)
	if p.active && faultsAreOn && p.point.Stream().PPM(p.asked, ppm) {
		drawn = 1
	}
	if p.point.SettleWithin(p.asked, drawn, 1) == 0 {
		return false
	}
	n.Log("buggify", kernel.Str("name", name))
	return true
}

func (r *RarePaths) point(n *kernel.Node, name string) *buggifyPoint {
	p := r.points[name]
	if p == nil {
		p = &buggifyPoint{
			point:  n.Sim().ChoicePoint("code/" + n.Name() + "/" + name),
			active: n.Sim().Stream("code/"+name).PPM(0, buggifyActive),
		}
		if r.points == nil {
			r.points = map[string]*buggifyPoint{}
		}
		r.points[name] = p
	}
	return p
}
