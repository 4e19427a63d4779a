// Package grpctest runs a service on google.golang.org/grpc in the simulation, unmodified, and
// system calls of golang.org/x/sys/unix. It is a module of its own so that these reach no user.
package grpctest
