// Package testbinary continues a test in a second binary of the same sources that has
// the simulated runtime. The binary is built when it is first needed and kept for later
// runs, so plain go test is enough.
//
// The child process has the flags, the environment and the directory of the process that
// started it. Its output, its subtests, its coverage and its result appear as if the test
// had run in the first binary.
//
// Binaries are built with the flags of the first one: -race, -cover, -tags, -ldflags,
// -mod and the others that change a binary, except -toolexec, which is needed here, and -pgo.
//
// On other systems than Linux the second binary is cross-compiled, and runs through a launcher,
// see [UsesLauncher].
//
// The second binary also has the main packages that the test's sources name, see [Commands].
// go test never reuses the result of such a test, or of a launched one. It reuses other results until a file or an
// environment variable changes that either process has read.
package testbinary
