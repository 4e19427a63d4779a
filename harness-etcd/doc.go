// Package etcd tests clusters of [go.etcd.io/etcd/server/v3], unmodified, in the simulation:
// one or three embedded servers, used through the client that applications use.
//
// [Test] is a complete test. [Setup] adds the cluster to a test that has its own faults
// and checks.
package etcd
