package main

// storageBugs are those of embedded stores and logs.
var storageBugs = []bug{
	{
		Name: "raft-wal-truncated-log", Short: "raft-wal v0.4.0 cannot reopen its log", What: "a member cannot open its log after it has truncated it and restarted",
		Harness: "harness-hashicorpraft", Test: "TestCluster", Failure: "sealed segment has no index block",
		Module: "github.com/hashicorp/raft-wal", With: "v0.4.0", Without: "v0.4.1",
	},
	{
		Name: "buntdb-expired-key", What: "a database does not open after it was rewritten with an expired key",
		Harness: "harness-storage/buntdb", Failure: "value out of range",
		Module: "github.com/tidwall/buntdb", With: "v1.1.4", Without: "v1.1.5", Clean: "v1.4.0",
	},
	{
		Name: "buntdb-rollback", What: "a rollback deletes existing data",
		Harness: "harness-storage/buntdb", Test: "TestTransactions", Failure: "no transaction is partial",
		Module: "github.com/tidwall/buntdb", With: "v1.1.5", Without: "v1.1.7", Clean: "v1.4.0",
	},
	{
		Name: "buntdb-torn-tail", What: "a database whose last command is half written does not open",
		Harness: "harness-storage/buntdb", Test: "TestTransactions", Failure: "in a row have failed: unexpected EOF",
		Module: "github.com/tidwall/buntdb", With: "v1.2.0", Without: "v1.2.1", Clean: "v1.4.0",
	},
	{
		Name: "buntdb-long-lives", What: "keys live longer after each restart",
		Harness: "harness-storage/buntdb", Failure: "keys live as long as they should",
		Module: "github.com/tidwall/buntdb", With: "v1.2.10", Without: "v1.3.0", Clean: "v1.4.0",
	},
	{
		Name: "buntdb-old-value", What: "an old value comes back after a restart",
		Harness: "harness-storage/buntdb", Failure: "which was replaced by",
		Module: "github.com/tidwall/buntdb", With: "v1.3.0", Without: "v1.3.1", Clean: "v1.4.0",
	},
	{
		Name: "buntdb-full-disk", What: "a database does not open after transactions that followed a half written one",
		Harness: "harness-storage/buntdb", Test: "TestTransactions", Failure: "in a row have failed: invalid database",
		Module: "github.com/tidwall/buntdb", With: "v1.2.1", Without: "v1.2.3", Clean: "v1.4.0",
	},
	{
		Name: "buntdb-rewrite", What: "a power loss after a rewrite of the database loses all data",
		Harness: "harness-storage/buntdb", Failure: "the store is at transaction 0",
		Module: "github.com/tidwall/buntdb", With: "v1.3.2", Without: "v1.4.0",
	},
	{
		Name: "bbolt-rollback", What: "a rollback panics if the free list is only in memory",
		Harness: "harness-storage/bbolt", Failure: "runtime error: index out of range",
		Module: "go.etcd.io/bbolt", With: "v1.3.2", Without: "v1.3.3",
	},
	{
		Name: "badger-sync", What: "a transaction that was synced is lost at a power loss",
		Harness: "harness-storage/badger", Failure: "was acknowledged and is lost",
		Module: "github.com/dgraph-io/badger/v4", With: "v4.1.0", Without: "v4.2.0", Clean: "v4.9.6",
	},
}
