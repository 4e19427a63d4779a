// Package workloads tests each workload and each operation of the module workload over gRPC, on a small store with planted bugs.
package workloads
