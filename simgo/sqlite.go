package simgo

import (
	"runtime"
	"strings"
)

// Package internal/sqlite runs the C code of one driver on nodes. This file has what reports need to know of that.

const (
	sqliteDriver = "github.com/mattn/go-sqlite3"
	sqliteHost   = simulator + "simgo/internal/sqlite"
)

// whyRealSQLite says why the driver is not simulated in this binary, and what to do. The linker sets it.
var whyRealSQLite string //faultline:allow package-var it is only read

// inSQLiteDriver reports whether a function is the driver's. Reports name the line that has sent the statement
// instead. That line can be on another stack, because the driver starts a goroutine if a context can be canceled.
func inSQLiteDriver(function string) bool { return strings.HasPrefix(function, sqliteDriver+".") }

// calledBySQLite reports whether the C code of SQLite has called the simulation.
func calledBySQLite(stack []uintptr) bool {
	frames := runtime.CallersFrames(stack)
	for {
		f, more := frames.Next()
		if strings.HasPrefix(f.Function, sqliteHost+".") {
			return true
		}
		if !more || UnderTest(f) {
			return false
		}
	}
}

var sqliteRoutes = map[uint64]bool{} //faultline:allow package-var it is a cache

// isSQLiteRoute is [calledBySQLite] for the running goroutine, whose stack has this route.
func isSQLiteRoute(route uint64) bool {
	is, known := sqliteRoutes[route]
	if !known {
		var stack [32]uintptr
		is = calledBySQLite(stack[:runtime.Callers(2, stack[:])])
		sqliteRoutes[route] = is
	}
	return is
}

// statementSender returns the user's line that the running goroutine works for.
func statementSender() (f runtime.Frame, ok bool) {
	own, _, worksFor := currentCallers()
	if own[0] == 0 {
		own = *worksFor
	}
	return usersFrame(own[0])
}

// usersFrame returns the user's function among those that are inlined at a return address.
func usersFrame(pc uintptr) (f runtime.Frame, ok bool) {
	frames := runtime.CallersFrames([]uintptr{pc, 0})
	for more := pc != 0; more; {
		f, more = frames.Next()
		if f.Function != "" && isUsersFrame(f) {
			return f, true
		}
	}
	return runtime.Frame{}, false
}
