// Package script holds what a test has listed: its steps, reads, streams and fakes. It also sends a single request,
// over HTTP or as a Go function, and turns the result into an [Answer]. It does not decide what is sent when.
package script
