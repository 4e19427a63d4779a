// Package trial describes what the search tries. A [Trial] is one disturbance, such as two steps at once. An
// [Attempt] is one way to send its requests, and a [Run] is an attempt with its schedule. A [Catalog] finds the
// attempt that a schedule selects.
package trial
