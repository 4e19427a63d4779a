package finding

// Tally counts the distinct failures of a test that is no scenario. A written check fails alike for many causes, so the
// kind of a fault at a call site tells failures apart too.
type Tally []*Count

// Count is a failure with the number of its runs.
type Count struct {
	Key      Key
	Fault    string // the kind of its fault at a call site; empty for other runs
	Headline string // of its first run
	Message  string // the first line
	First    string // the subtest of that run
	Runs     int
}

// Find returns the count of a failure, or nil.
func (t Tally) Find(key Key, fault string) *Count {
	for _, c := range t {
		if c.Fault == fault && c.Key.Signature() == key.Signature() {
			return c
		}
	}
	return nil
}

// Add counts a run. It returns the subtest that has had the same failure before, or "".
func (t *Tally) Add(c Count) (first string) {
	if known := t.Find(c.Key, c.Fault); known != nil {
		known.Runs++
		return known.First
	}
	c.Runs = 1
	*t = append(*t, &c)
	return ""
}
