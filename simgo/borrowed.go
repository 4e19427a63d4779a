package simgo

import (
	"slices"
	_ "unsafe" // for go:linkname

	"github.com/hmdsefi/faultline/kernel"
)

//go:linkname borrowHook runtime.simBorrowHook
var borrowHook func(connection any, isBorrowed bool) //faultline:allow package-var there is one run with programs at a time

// borrowed is a connection that is out of its pool.
type borrowed struct {
	connection any
	process    *Process
	takenAt    *kernel.Code
}

// WatchPools begins to follow the pools of database/sql and pgxpool. Its result returns the code that has taken each
// connection which is still out of its pool. An open transaction has such a connection.
//
// WatchPools serves package scenario, and may change in any release.
func (*Runtime) WatchPools() (takers func() []*kernel.Code) {
	var out []borrowed
	borrowHook = func(connection any, isBorrowed bool) {
		if p := Current(); isBorrowed {
			out = append(out, borrowed{connection, p, p.currentCode()})
		} else {
			out = slices.DeleteFunc(out, func(b borrowed) bool { return b.connection == connection })
		}
	}
	return func() (codes []*kernel.Code) {
		for _, b := range out {
			if !b.process.over {
				codes = append(codes, b.takenAt)
			}
		}
		return codes
	}
}
