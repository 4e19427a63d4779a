package simgo

import (
	"fmt"
	"runtime"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/kernel"
)

// pureGo names replacements for packages with C code, by a part of their import paths.
var pureGo = [][2]string{
	{"sqlite", "modernc.org/sqlite, or " + sqliteDriver + ", whose C code is simulated"},
	{"confluent-kafka-go", "github.com/twmb/franz-go"},
	{"rocksdb", "github.com/cockroachdb/pebble"},
	{"levigo", "github.com/syndtr/goleveldb"},
	{"lmdb", "go.etcd.io/bbolt"},
	{"zmq", "github.com/go-zeromq/zmq4"},
	{"git2go", "github.com/go-git/go-git"},
	{"godror", "github.com/sijms/go-ora"},
}

// CPackages returns the packages outside of the standard library whose C code programs have called.
func (r *Runtime) CPackages() []string { return r.cPackages }

// calledC is told that the Go function at pc has called C code, and what the guard has refused to that
// code, or "". See guard.c in package testbinary.
func (r *Runtime) calledC(pc uintptr, refused string) {
	door.enterSimulator()
	if r.cCallers[pc] && refused == "" {
		door.leaveSimulator()
		return
	}
	r.cCallers[pc] = true
	f, _ := runtime.CallersFrames([]uintptr{pc}).Next()
	pkg, _ := packageOfSymbol(f.Function)
	switch p := Current(); {
	case refused != "" && p != nil:
		p.failed(KindRealIO, refusalOfC(pkg, refused))
	case refused != "": // on a thread that the C code has started
		r.sim.Fail(kernel.Failure{Kind: KindRealIO, Check: KindRealIO, Message: refusalOfC(pkg, refused)})
	case !isStandard(pkg) && !slices.Contains(r.cPackages, ownerOfC(pkg)):
		r.cPackages = append(r.cPackages, ownerOfC(pkg))
	}
	door.leaveSimulator()
}

// ownerOfC returns the package whose C code a package calls.
func ownerOfC(pkg string) string {
	if pkg == sqliteHost {
		return sqliteDriver
	}
	return pkg
}

func refusalOfC(pkg, call string) string {
	return fmt.Sprintf("C code of %s called %s, which would reach the real machine and not the node; %s",
		ownerOfC(pkg), call, adviceOnC(pkg))
}

func adviceOnC(pkg string) string {
	switch {
	case pkg == sqliteHost:
		return "this connection was opened outside of the simulation; open the database inside it"
	case pkg == sqliteDriver && whyRealSQLite != "":
		return "SQLite is not simulated, because " + whyRealSQLite
	}
	for _, known := range pureGo {
		if strings.Contains(pkg, known[0]) {
			return "use a package in pure Go, such as " + known[1]
		}
	}
	return "use a package in pure Go"
}
