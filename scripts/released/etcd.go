package main

// etcdModules have the versions of the server.
var etcdModules = []string{"go.etcd.io/etcd/api/v3", "go.etcd.io/etcd/client/pkg/v3", "go.etcd.io/etcd/client/v3"}

// etcdUnpinned are imported by the harness, and too new for old servers.
var etcdUnpinned = []string{"google.golang.org/grpc"}

// etcdBugs are those of etcd servers.
var etcdBugs = []bug{
	{
		Name: "etcd-early-answer", Short: "etcd v3.5.4 confirms a write before it is on disk", What: "a single member confirms a write before it is on disk",
		Harness: "harness-etcd", Test: "TestCluster", Failure: "revisions never go back", Setting: "Members:1", Seed: 113,
		Module: "go.etcd.io/etcd/server/v3", With: "v3.5.4", Without: "v3.5.5", Clean: "v3.7.5", Together: etcdModules, Unpinned: etcdUnpinned,
	},
	{
		Name: "etcd-skipped-entry", What: "a member skips an entry after a crash, and differs from the others",
		Harness: "harness-etcd", Test: "TestCluster", Failure: `"members agree" failed`, Setting: "Defragment:false", Seed: 120,
		Module: "go.etcd.io/etcd/server/v3", With: "v3.5.2", Without: "v3.5.3", Clean: "v3.7.5", Together: etcdModules, Unpinned: etcdUnpinned,
	},
	{
		Name: "etcd-defragmentation", What: "a member that crashes while it is defragmented differs from the others",
		Harness: "harness-etcd", Test: "TestCluster", Failure: `"members agree" failed`, Setting: "Defragment:true", Seed: 168,
		Module: "go.etcd.io/etcd/server/v3", With: "v3.5.5", Without: "v3.5.6", Clean: "v3.7.5", Together: etcdModules, Unpinned: etcdUnpinned,
	},
	{
		Name: "etcd-stale-read", What: "a leader that was replaced responds to a read with an old value",
		Harness: "harness-etcd", Test: "TestStaleRead", Failure: "revisions never go back",
		Module: "go.etcd.io/etcd/server/v3", With: "v3.6.8", Without: "v3.6.9", Together: etcdModules, Unpinned: etcdUnpinned,
	},
	etcdCommand("etcd-watch-goes-back", "TestCommand", "a watch repeats old changes after its member has got a snapshot (issue 15271)", "gets a change again", "v3.5.8"),
	etcdCommand("etcd-slow-watch", "TestCommand", "a slow watch skips changes that were compacted, without an error (issue 17529)", " skipped ", "v3.5.13"),
	etcdCommand("etcd-reused-revision", "TestOneMember", "a member reuses a revision after a crash in a compaction (issue 17780)", "gets an old position", "v3.5.14"),
}

// etcdCommand returns a bug that a short test finds in the command etcd of v3.5.7.
func etcdCommand(name, test, what, failure, without string) bug {
	return bug{
		Name: name, What: what,
		Harness: "harness-etcd/testdata/command", Test: test, IsCommand: true, Failure: failure,
		Module: "go.etcd.io/etcd/server/v3", With: "v3.5.7", Without: without, Together: etcdModules, Unpinned: etcdUnpinned,
	}
}
