package debugged

// table fills whole pages, which nodes share until one of them writes there.
var table = [4096]int{1}
