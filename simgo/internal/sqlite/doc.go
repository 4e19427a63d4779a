// Package sqlite runs the C code of github.com/mattn/go-sqlite3 on a node. That code is the user's own: the go
// command compiles it as usual, and SQLite keeps its unix layer, with the locks and the shared memory of WAL.
// Only the C library below it is replaced.
//
// Nothing imports a name from this package. The linker makes three changes to a binary that has the driver,
// with the help of package relink:
//
//   - The driver's Go code calls the function callC of this package in place of runtime.cgocall.
//   - The driver's C code calls the functions of relink/c/libc.c in place of the C library's.
//   - The driver's C variables lie side by side, so that they can be swapped when another process calls SQLite.
//
// # Calls
//
// A goroutine that has C frames on its thread cannot be killed. So each call runs on a C stack of its own, and
// returns to Go with a request whenever it needs the node: for a system call, the time, a mutex that is taken,
// or a function in Go. The goroutine serves the request as ordinary Go code, and then resumes the call. A process
// that ends leaves only stacks, a heap and a copy of the variables, which are all freed at once.
//
// Outside of a node, a call runs on its thread and reaches the real machine.
//
// # The search
//
// Goroutines can switch before a call, before each of its system calls, and during a long computation. The reduced
// search cannot see C memory, so it takes all calls for conflicting.
package sqlite
