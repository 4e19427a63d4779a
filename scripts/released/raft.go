package main

// raftBugs are those of hashicorp/raft.
var raftBugs = []bug{
	{
		Name: "raft-transfer-writes", What: "a leadership transfer fails while clients keep writing",
		Harness: "harness-hashicorpraft", Test: "TestTransfers", Failure: "a leadership transfer reaches its target",
		Module: "github.com/hashicorp/raft", With: "v1.6.0", Without: "v1.6.1",
	},
}
