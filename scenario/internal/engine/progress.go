package engine

import (
	"fmt"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/simgo/testbinary"
)

// progress tells the terminal that a long learning goes on. The sweep sees all of it as one run.
type progress struct {
	test  string
	runs  int
	shown time.Time
}

func progressOf(t *testing.T) *progress { return &progress{test: t.Name(), shown: time.Now()} }

func (p *progress) addRun() {
	const every = 10 * time.Second
	if p.runs++; p.runs > 1 && time.Since(p.shown) >= every {
		p.shown = time.Now()
		_, _ = fmt.Fprintf(testbinary.Terminal(), "faultline: %s: learning the service, %d runs without faults so far\n", p.test, p.runs)
	}
}
