package host

import _ "embed" // for the source

// ConfineSource is the C source of confine.h, which both gates include. It keeps a server from
// writing outside its directory, from starting programs, and from reaching other servers.
//
//go:embed gate/confine.h
var ConfineSource string
