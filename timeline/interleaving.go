package timeline

import (
	"slices"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
	"github.com/hmdsefi/faultline/timeline/internal/phrase"
)

// inWords returns a record as the page holds it: without facts, and with words for those that the page shows.
func inWords(full *kernel.Record) kernel.Record {
	r := *full
	r.Attrs = fact.Without(r.Attrs)
	if phrase.Interleaves(full) {
		r.Attrs = slices.Clone(r.Attrs)
		i := slices.IndexFunc(r.Attrs, func(a kernel.Attr) bool { return a.Key == "interleaving" })
		r.Attrs[i].Text = phrase.VerbFirst(full)
	}
	if text := rolesText(full); text != "" {
		r.Attrs = append(slices.Clip(r.Attrs), kernel.Str("roles", text))
	}
	if packet, _ := fact.Sent.Of(full); len(packet.Messages) > 0 && len(packet.Messages[0].Lines) > 0 {
		r.Attrs = append(slices.Clip(r.Attrs), kernel.Str("sent at", packet.Messages[0].Lines[0]))
	}
	return r
}

// interleavings returns the events of the records up to an event that tell an interleaving, or none if they
// are too many to matter each.
func interleavings(a *artifact.Artifact, to uint64) ([]uint64, error) {
	var out []uint64
	for r, err := range a.Records() {
		switch {
		case err != nil:
			return nil, err
		case r.Event > to:
			return out, nil
		case !phrase.Interleaves(&r):
		case len(out) == phrase.MaxInterleavings:
			return nil, nil
		default:
			out = append(out, r.Event)
		}
	}
	return out, nil
}
