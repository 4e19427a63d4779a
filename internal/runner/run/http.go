package run

import (
	"strings"

	"github.com/hmdsefi/faultline/kernel"
)

// sent identifies a message of a run. The time is part of it because a schedule of another run can
// have another number for the same message.
type sent struct {
	link string // such as "c2>n2"
	n    uint64
	at   kernel.Time
}

// httpIn returns the HTTP request or response that begins in the message that a choice is about, or
// "". Only a trace with contents has it.
func (s *System) httpIn(c kernel.Choice) string {
	rest, ok := strings.CutPrefix(c.Point, "net/")
	if !ok || s.Sim == nil {
		return ""
	}
	if s.http == nil {
		s.http = map[sent]string{}
		for r := range s.Sim.Records() {
			if text, ok := r.Get("http"); ok && r.Kind == "net/send" {
				to, _ := r.Get("to")
				id, _ := r.Get("id")
				s.http[sent{r.Node + ">" + to.Text, uint64(id.Num), r.Time}] = text.Text
			}
		}
	}
	link, _, _ := strings.Cut(rest, "/")
	return s.http[sent{link, c.N, c.Time}]
}
