package report

import (
	"strings"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/wording"
)

// PlacesOfFaults describes the faults that have struck at call sites in a run.
func PlacesOfFaults(x *run.Result) (texts []string) {
	if x.System == nil {
		return nil
	}
	for _, f := range x.System.Injector.Faults() {
		if place, ok := x.System.Injector.Place(f.ID); ok {
			if names := x.System.Words.NodeNames; len(f.Nodes) == 1 {
				f.Nodes, place.Peer = []string{names.Shown(f.Nodes[0])}, names.Shown(place.Peer)
			}
			texts = append(texts, wording.AtPlace(&f, place))
		}
	}
	return texts
}

// writePlaces writes a line with the places of a run's faults, if they all have one.
func writePlaces(b *strings.Builder, x *run.Result) {
	if texts := PlacesOfFaults(x); len(texts) > 0 && len(texts) == len(x.System.Injector.Faults()) {
		b.WriteString(textPrefix + artifact.Visible(strings.Join(texts, ", and then ")) + "\n")
	}
}
