//go:build !linux

package launcher

import "os"

// Notices is nil: only Linux processes are launched.
var Notices *os.File //faultline:allow package-var it is never set
