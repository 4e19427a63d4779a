package main

// clientBugs are those of client libraries.
var clientBugs = []bug{
	{
		Name: "http2-dead-connection", What: "requests keep using a dead connection",
		Harness: "harness-clients/http2", Test: "TestClient", Failure: "calls succeed when the faults are over",
		Module: "golang.org/x/net", With: "v0.30.0", Without: "v0.31.0",
	},
	{
		Name: "http2-first-exchange", What: "a request hangs when the connection breaks during its first exchange",
		Harness: "harness-clients/http2", Test: "TestClient", Failure: "calls and Close return",
		Module: "golang.org/x/net", With: "v0.35.0", Without: "v0.36.0",
	},
	{
		Name: "redsync-extend", What: "one unreachable server releases the lock on all the others",
		Harness: "harness-clients/redsync", Test: "TestLock", Failure: "a lock has one holder",
		Module: "github.com/go-redsync/redsync/v4", With: "v4.12.0", Without: "v4.12.1",
	},
	{
		Name: "watermill-closed", What: "the in-memory channel blocks after a subscription that came too late",
		Harness: "harness-clients/watermill", Test: "TestClient", Failure: "calls and Close return",
		Module: "github.com/ThreeDotsLabs/watermill", With: "v1.1.1", Without: "v1.2.0", Clean: "v1.5.2",
	},
}
