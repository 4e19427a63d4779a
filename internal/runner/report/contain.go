package report

import (
	"fmt"
	"runtime/debug"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/kernel"
)

// stepPanic is a panic in a step that only explains a failure.
type stepPanic struct {
	step  string // such as "shrinking"
	value any
	stack []byte
}

// Contain runs a step that a report can do without, and reports whether the step has finished. A panic ends only
// that step, because our bug must not cost the user their failure. [Reporter.ShowPanics] shows it later.
func (rep *Reporter) Contain(step string, do func()) (finished bool) {
	defer func() {
		if v := recover(); v != nil {
			rep.panics = append(rep.panics, stepPanic{step, v, debug.Stack()})
		}
	}()
	do()
	return true
}

// ShowPanics fails a test with the first panic of each step since the last call.
func (rep *Reporter) ShowPanics(t *testing.T) {
	t.Helper()
	shown := map[string]bool{}
	for _, p := range rep.panics {
		if shown[p.step] {
			continue
		}
		shown[p.step] = true
		var b strings.Builder
		WriteIndented(&b, fmt.Sprintf("%v\n%s", p.value, p.stack))
		t.Errorf("faultline: internal error while %s; please report this as a bug of faultline:\n%s", p.step, &b)
	}
	rep.panics = nil
}

// PlainFailureText is what a failure prints if its full text cannot be made. It uses nothing of the run.
func PlainFailureText(j Job, f *kernel.Failure, a *Saved) string {
	var b strings.Builder
	headline, message := failure.Headline(f), f.Message
	if h := j.Heading; h != nil {
		headline, message = h.String(), h.beyondTitle(message)
	}
	b.WriteString(textPrefix + headline + "\n")
	WriteIndented(&b, message+"\n"+f.Stack)
	b.WriteString("\n")
	writeReplay(&b, j)
	if a.Dir != "" {
		fmt.Fprintf(&b, "artifact: %s\n", a.Dir)
	}
	return b.String()
}
