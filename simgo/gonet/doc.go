// Package gonet simulates package net for the programs of simgo. net.Dial, net.Listen, net/http and
// gRPC connect the nodes of the simulation. [Install] it once for each run.
//
// # How
//
// Package net runs unchanged down to the system calls for sockets, and those are answered
// here, for Linux: TCP by the connections of simnet/stream, UDP by its datagrams. So
// connections are *net.TCPConn and *net.UDPConn, functions given as Control and
// SyscallConn work, and errors are those of a real system. golang.org/x/sys/unix arrives at
// the same place.
//
// # Names and addresses
//
// A node is reached by its name, "n2:80", or by its address: 10.0.0.1 is the first node of
// the run. Each machine has a loopback interface, which others do not reach. Lookups know
// the names and addresses of nodes, localhost and the names of [Net.AddName], and answer at
// once unless [Net.DisturbLookups] says otherwise. A net.Resolver with a Dial of its own
// sends real DNS messages through it.
//
// # What is refused
//
// No simulated program reaches the real network. A socket, an address or a name that the simulation
// does not have is refused with the error of a real system, which also says why and what to do.
// This applies to raw and netlink sockets, multicast, and the socket options that
// docs/reference/syscalls.md does not list.
//
// # Crashes
//
// Package stream describes what happens to connections at a kill or a power loss.
//
// # Trace
//
// The record socket/refused has a call that was refused and why, and socket/deadline a read
// or write that has waited until its deadline. What connections and datagrams do is in the
// records of package stream.
//
// # Limits
//
// Linux on amd64 and arm64. IPv6 exists within a machine only. A Unix socket connects a
// process with itself. Its file is on the node's disk, if package gofs is installed.
package gonet
