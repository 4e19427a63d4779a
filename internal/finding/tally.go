package finding

// Tally counts the distinct failures of a test that is no scenario. A written check fails alike for many causes, so the
// kind of a fault at a call site tells failures apart too.
type Tally []*Count

// Count is a failure with the number of its runs.
type Count struct {
	Key      Key
	Fault    string // the kind of its fault at a call site; empty for other runs
	Site     string // of that fault, if failures are listed for each site
	Headline string // of its first run
	Message  string // the first line
	First    string // the subtest of that run
	Runs     int
}

// Find returns the count of a failure, or nil.
func (t Tally) Find(key Key, fault string) *Count { return t.find(Count{Key: key, Fault: fault}) }

func (t Tally) find(like Count) *Count {
	for _, c := range t {
		if c.Fault == like.Fault && c.Site == like.Site && c.Key.Signature() == like.Key.Signature() {
			return c
		}
	}
	return nil
}

// Add counts a run. It returns the subtest that has had the same failure before, or "".
func (t *Tally) Add(c Count) (first string) {
	if known := t.find(c); known != nil {
		known.Runs++
		return known.First
	}
	c.Runs = 1
	*t = append(*t, &c)
	return ""
}
