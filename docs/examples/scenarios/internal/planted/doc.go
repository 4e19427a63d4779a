// Package planted has only tests. They search small services with a planted bug, and the same services without it.
//
// The runtime never holds up a function of the simulator, so these services cannot be in the module scenario.
package planted
