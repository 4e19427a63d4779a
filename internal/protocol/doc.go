// Package protocol declares everything that faultline's processes tell each other. No process
// matches the English text of another process.
//
// A parent talks to a test binary through the environment: see [Suite], [DebugRequest] and
// [WantNotices]. A test binary answers with a [Message] in its output, or with a line of JSON in a
// file: a [Result] for each run, and a [Report] for each test of faultline test.
//
// ARCHITECTURE.md shows the processes.
package protocol
