package loader

import "cmd/link/internal/relink"

// SimulatesSQLite says that the driver of SQLite calls its C code through package simgo/internal/sqlite.
var SimulatesSQLite bool

// simulated returns the name of the function that is called in place of another one. Package
// golang.org/x/sys/unix has assembly code that enters the kernel where package syscall would ask
// the simulation. What a call gets is the function of package syscall, of the same signature.
func simulated(r *oReader, name string, version int) string {
	if SimulatesSQLite && name == "runtime.cgocall" && r.unit.Lib.Pkg == relink.Driver {
		return relink.Call
	}
	if version != 0 { // assembly has the first one
		return name
	}
	switch name {
	case "golang.org/x/sys/unix.SyscallNoError", "golang.org/x/sys/unix.RawSyscallNoError":
		return "syscall.simSyscallNoError"
	case "golang.org/x/sys/unix.gettimeofday":
		return "syscall.simTimeOfDay"
	}
	return name
}
