package logs

import (
	"slices"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/kernel"
)

func twoNodes(t *testing.T) (a, b *kernel.Node) {
	t.Helper()
	sim := kernel.New(kernel.Config{})
	t.Cleanup(sim.Close)
	idle := func(*kernel.Node) kernel.Handler { return kernel.Idle{} }
	return sim.AddNode("a", idle), sim.AddNode("b", idle)
}

func TestWritesBecomeLines(t *testing.T) {
	a, b := twoNodes(t)
	r := Recorder{Keep: true, Display: Labeled}
	var shown []byte
	for _, w := range []struct {
		node   *kernel.Node
		stream int
		text   string
	}{{a, 1, "one"}, {b, 1, "other\x1b[2J\n"}, {a, 2, "error\n"}, {a, 1, " line\ntwo\nunfinished"}} {
		shown = append(shown, r.Write(w.node, w.stream, []byte(w.text))...)
	}
	shown = append(shown, r.Unfinished()...)
	want := []artifact.LogLine{{Node: "a", Text: "one line"}, {Node: "b", Text: "other\x1b[2J"}, {Node: "a", Text: "error", Stderr: true},
		{Node: "a", Text: "two"}, {Node: "a", Text: "unfinished"}}
	if got := r.Lines(); !slices.Equal(got, want) {
		t.Errorf("the lines are\n%+v, want\n%+v", got, want)
	}
	if got, want := strings.Join(strings.Fields(string(shown)), " "), `0s b other\x1b[2J 0s a error 0s a one line 0s a two 0s a unfinished`; got != want {
		t.Errorf("the test prints %q, want %q", got, want)
	}
}

func TestNoisyNodeLosesItsOwnLines(t *testing.T) {
	quiet, noisy := twoNodes(t)
	r := Recorder{Keep: true, Display: Hidden}
	r.Write(quiet, 1, []byte("the cause\n"))
	const written = 10_000
	for range written {
		if show := r.Write(noisy, 1, []byte(strings.Repeat("x", maxLine+7)+"\n")); show != nil {
			t.Fatalf("a hidden line is shown: %.20s", show)
		}
	}
	lines := r.Lines()
	if lines[0].Text != "the cause" {
		t.Errorf("the first line is %.20q", lines[0].Text)
	}
	kept := len(lines) - 1
	if first := lines[1]; first.Gap+kept != written || first.Cut != 7 || kept*maxLine > maxTotal {
		t.Errorf("%d of %d lines are kept; the first says that %d lines and %d bytes are missing", kept, written, first.Gap, first.Cut)
	}
}
