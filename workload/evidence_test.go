package workload_test

import "testing"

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
		t.Run(c.name, func(t *testing.T) { wantStory(t, c.says, c.setup) })
	}
}
