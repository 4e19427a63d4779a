package http

import _ "unsafe" // for linkname

//go:linkname simAnswers runtime.simAnswers
func simAnswers(status int)
