//go:build race

package runtime

import _ "unsafe" // for go:linkname

//go:cgo_import_static __sanitizer_set_report_fd
//go:linkname simSetReportFD __sanitizer_set_report_fd
var simSetReportFD byte

func init() {
	simgoDoor.races = RaceErrors
	simgoDoor.reportRacesTo = func(fd int) { racecall(&simSetReportFD, uintptr(fd), 0, 0, 0) }
}
