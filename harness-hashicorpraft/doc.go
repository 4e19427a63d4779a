// Package hashicorpraft tests clusters of [github.com/hashicorp/raft], unmodified, in the
// simulation: three members that talk over TCP, keep their log in raft-wal or BoltDB and
// their snapshots in files, and serve clients over HTTP.
//
// [Test] is a complete test. [Setup] adds the cluster to a test that has its own faults
// and checks.
package hashicorpraft
