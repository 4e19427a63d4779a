// Package nats tests clusters of [github.com/nats-io/nats-server/v2], unmodified, in the
// simulation: three servers with replicated JetStream streams and consumers, used through the
// client that applications use.
//
// [Test] is a complete test. [Setup] adds the cluster to a test that has its own faults
// and checks.
package nats
