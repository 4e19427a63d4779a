package timeline

import (
	"regexp"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/kernel"
)

// interleaves reports whether a record tells how the scheduler of a program interleaved its
// goroutines, such as that one stalled between a check and a write. A program that stalls before
// its first turn has ended has only the record of its boot.
func interleaves(r *kernel.Record) bool {
	_, ok := r.Get("interleaving")
	return ok && (r.Kind == "go/turns" || r.Kind == "node/boot")
}

// placePattern matches a file and a line. The name of a file may have spaces.
const placePattern = `[^()]+?:\d+`

// goroutineDoes matches a choice of a scheduler. In older artifacts goroutines have no numbers.
var goroutineDoes = regexp.MustCompile(`^(?:the |a )?(goroutine(?: \d+)?) of \S+(?: \(?started at (` + placePattern + `|[^\s)]+)\)?)? (.+)$`)

// verbFirst turns "the goroutine of n1 started at server.go:42 stalls for 2ms at store.go:139"
// around, so that what is cut off in a narrow column matters least.
func verbFirst(interleaving string) string {
	parts := strings.Split(interleaving, "; ")
	for i, part := range parts {
		m := goroutineDoes.FindStringSubmatch(part)
		switch {
		case m == nil:
		case m[2] != "":
			parts[i] = m[3] + " (" + m[1] + " started at " + m[2] + ")"
		default:
			parts[i] = m[3]
		}
	}
	return strings.Join(parts, "; ")
}

// maxInterleavings is how many records of interleavings a run has that was shrunk to them.
// Other runs have hundreds, and most of them change nothing.
const maxInterleavings = 6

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
		case !interleaves(&r):
		case len(out) == maxInterleavings:
			return nil, nil
		default:
			out = append(out, r.Event)
		}
	}
	return out, nil
}
