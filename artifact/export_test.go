package artifact

// ScanTrace lets the tests read a trace that is in no artifact.
var ScanTrace = scanTrace
