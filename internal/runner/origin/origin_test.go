package origin

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/kernel"
)

// code returns the lines of a stack, without the test, which calls the simulator.
func code(frames []Frame) string {
	var out []string
	for _, f := range frames {
		if name := f.Func[strings.LastIndex(f.Func, "/"):]; name != "/origin.TestLog" && filepath.Base(f.File) == "origin_test.go" {
			out = append(out, name)
		}
	}
	return strings.Join(out, " ")
}

func TestLog(t *testing.T) {
	l := &Log{}
	s := kernel.New(kernel.Config{Level: kernel.LevelFull, Wrote: l.Wrote, Planned: l.Planned})
	l.Sim = s
	s.AddNode("n", kernel.Main(func(p *kernel.Proc) {
		p.Sleep(time.Second)
		speak(p)
	}))
	s.Run()
	const speaks, sleeps = "/origin.speak /origin.TestLog.func1", "/origin.TestLog.func1"
	var kinds []string
	for r := range s.Records() {
		kinds = append(kinds, r.Kind)
		switch got := code(l.Record(r.Index)); r.Kind {
		case "hello":
			if got != speaks {
				t.Errorf("the record was written by %q", got)
			}
			if in := l.Event(r.Event); !slices.ContainsFunc(in, func(f []Frame) bool { return code(f) == speaks }) {
				t.Errorf("in its event ran %+v", in)
			}
			if by := l.Plans(r.Cause, r.Time); len(by) != 1 || code(by[0]) != sleeps {
				t.Errorf("its event was planned by %+v", by)
			}
		case "timer":
			if got != "" {
				t.Errorf("the simulator wrote the record, not %q", got)
			}
		}
	}
	if !slices.Contains(kinds, "hello") || !slices.Contains(kinds, "timer") {
		t.Errorf("the records are %q", kinds)
	}
}

func speak(p *kernel.Proc) { p.Node().Log("hello") }
