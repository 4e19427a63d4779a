package workload_test

import (
	"os"
	"os/exec"
	"regexp"
	"testing"

	"github.com/hmdsefi/faultline/faultline"
)

// TestValuesOfCallbackNodesAreFollowed runs each failing test in a process of its own.
func TestValuesOfCallbackNodesAreFollowed(t *testing.T) {
	const line = ` \(store_test\.go:\d+\)`
	for _, c := range []struct {
		system
		says string
	}{
		{
			system{name: "hidden", design: design{confirmsAlone: true}, workloads: "log"},
			`confirmed append\(\S+\)` + line + `(?s).*no value shows in the messages`, // these servers share their memory
		},
		{
			system{name: "pushed", design: design{gossips: true, pushesOnce: true}, promises: eventual, workloads: "log"},
			`had not received the value, and responded to read.*` + line,
		},
		{
			system{name: "taken twice", design: design{repeats: true}, workloads: "queue"},
			`responded to dequeue\(\) with (item\S+) .*` + line + `(?s).*confirmed enqueue\(item.*responded to dequeue.*responded to dequeue`,
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			if os.Getenv("IS_CHILD") != "" {
				faultline.Run(t, faultline.Options{}, c.setup)
				return
			}
			child := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
			child.Env = append(child.Environ(), "IS_CHILD=1", "FAULTLINE_ARTIFACTS=off", "FAULTLINE_SHRINK=off", "FAULTLINE_BUDGET=1s", "FAULTLINE_KEEP_GOING=0")
			if output, _ := child.CombinedOutput(); !regexp.MustCompile(c.says).Match(output) {
				t.Errorf("the output lacks %s\n%s", c.says, output)
			}
		})
	}
}
