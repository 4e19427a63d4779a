package finding

// The ways in which a field can be wrong, for [kernel.Deviation]. Accepted entries store them.
const (
	Repeated = "repeated" // a list has further copies of expected items
	Extra    = "extra"    // a list has other unexpected items
	Missing  = "missing"  // a list lacks items
	TooHigh  = "too-high"
	TooLow   = "too-low"
	Changed  = "changed" // any other difference
)
