// Package database tests unmodified database drivers in the simulation. Programs with a
// connection pool run transactions on a server that gets killed, partitioned and slowed down.
//
// [Test] is a complete test for a [Driver]. [Table] and [Session] provide everything that a small
// server needs except its protocol. Packages postgres and mysql each have a driver and a server.
package database
