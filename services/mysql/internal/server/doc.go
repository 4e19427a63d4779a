// Package server runs an installed MySQL or MariaDB in lock step with its caller.
//
// An [Installation] starts a server with the gate preloaded, and freezes it as a [Snapshot]. Each run
// forks a [Process] from a snapshot. A [Session] of that process runs only during the turns that it
// is given. The package works on Linux only.
package server
