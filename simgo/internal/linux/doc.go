// Package linux is the kernel of a node that runs ordinary Go. It answers every system call of a
// program from one table, and keeps what Linux keeps for a process: descriptors, limits and users.
//
// Pipes, eventfd, epoll, poll and the standard streams are here. Package gofs adds the rows and
// descriptors for files, and package gonet adds those for sockets. To simulate another call, add
// a row with [Register] and run
//
//	go test ./simgo/internal/linux -run TestReferencePage -update
//
// A call without a row is refused, so it never reaches the real machine.
package linux
