package tls

import _ "unsafe" // for linkname

// See sim_observe.go in package runtime.

//go:linkname simEncrypted runtime.simEncrypted
//go:noescape
func simEncrypted(record, plain []byte)
