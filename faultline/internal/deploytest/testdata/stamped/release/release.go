// Package release has a variable for the linker to set.
package release

// Name is set by the linker.
var Name = "none"
