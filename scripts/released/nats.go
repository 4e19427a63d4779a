package main

// natsBugs are those of NATS servers.
var natsBugs = []bug{
	{
		Name: "nats-lost-stream", Short: "nats-server v2.10.22 loses a replicated stream", What: "a replicated stream loses its messages after servers were killed",
		Harness: "harness-nats", Test: "TestCluster", Failure: "stream not found",
		Module: "github.com/nats-io/nats-server/v2", With: "v2.10.22", Without: "v2.10.23", Clean: "v2.15.3",
	},
}
