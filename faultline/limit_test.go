package faultline

import (
	"fmt"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/kernel"
)

func limitScenarios() map[string]scenario {
	// Only some seeds have the storm, and it begins after the part of the run that is recorded.
	lateStorm := func(_ *testing.T, w *World) {
		hasStorm := w.Rand("storm").IntN(2) == 0
		w.Server("n1", Main(func(_ *Node, p *kernel.Proc) {
			if !hasStorm {
				w.Fail("calm", "there is no storm")
			}
			for range 110_000 {
				p.Sleep(time.Microsecond)
			}
			for {
				p.Sleep(time.Microsecond) // the storm
			}
		}))
		w.Faults(fault.Rules{})
	}
	ticker := func(_ *testing.T, w *World) {
		w.GoServer("n1", func(*Node) {
			go func() {
				for range time.Tick(100 * time.Microsecond) {
					continue
				}
			}()
			slow := func(http.ResponseWriter, *http.Request) { time.Sleep(3 * time.Second) }
			panic(http.ListenAndServe(":80", http.HandlerFunc(slow)))
		})
		w.GoClient("alice", func(c *Client) {
			for range c.Operations() {
				if resp, err := http.Get("http://n1/slow"); err == nil {
					_ = resp.Body.Close()
				}
			}
		})
		w.Faults(fault.Rules{})
	}
	return map[string]scenario{
		"late-storm":  {opt: Options{MaxEvents: 300_000}, setup: lateStorm},
		"busy-ticker": {opt: Options{MaxEvents: 200_000, Duration: time.Minute}, setup: ticker},
	}
}

// blames returns the words that name the line of this file that ends with a comment.
func blames(t *testing.T, comment string) string {
	t.Helper()
	source, err := os.ReadFile("limit_test.go")
	if err != nil {
		t.Fatal(err)
	}
	hasComment := func(line string) bool { return strings.HasSuffix(line, "// "+comment) }
	return fmt.Sprintf("the busiest line is limit_test.go:%d,", 1+slices.IndexFunc(strings.Split(string(source), "\n"), hasComment))
}

func TestSearchGoesOnAfterTooManyEvents(t *testing.T) {
	t.Parallel()
	args := []string{"-test.run=^TestScenario$", "-test.v=false"}
	o := runScenarioArgs(t, "late-storm", args, "SCENARIO_HAS_BUDGET=1", "FAULTLINE_BUDGET=5s", "FAULTLINE_SHRINK=off")
	o.wants(t, "--- FAIL", "2 findings in ", "calm: there is no storm", blames(t, "the storm"))
	if n := strings.Count(o.text, "faultline: limit at "); n != 1 {
		t.Errorf("the limit has %d reports, want one:\n%s", n, o.text)
	}
}

func TestStoryOfTooManyEvents(t *testing.T) {
	if testing.Short() {
		t.Skip("builds a test binary with the simulated runtime")
	}
	t.Parallel()
	o := runScenario(t, "busy-ticker")
	o.wants(t, "--- FAIL", "the run needed more than 200000 events", "GET /slow")
	if strings.Contains(o.text, "still waits") || strings.Contains(o.text, "no response") {
		t.Errorf("the story takes the end of the trace for the end of the run:\n%s", o.text)
	}
}
