package debugged

// table looks like a constant, so a run that writes to it is usually repeated.
var table = [100]int{1}
