package revision

// Request is a linearizable read or a write on its way to a member. It needs no further call if it
// fails.
type Request struct {
	checker *Checker
	member  string
	known   int64    // the latest revision when it was sent
	keys    []string // that it has written
}

// Begin starts a request to a member. Call it before the request is sent.
func (c *Checker) Begin(member string) *Request {
	return &Request{checker: c, member: member, known: c.Latest()}
}

// Read notes the revision of the store in the answer to a read. Pass the keys in the answer to
// [Checker.Value].
func (r *Request) Read(revision int64) {
	r.checker.mu.Lock()
	defer r.checker.mu.Unlock()
	r.answered(revision, r.known, "a read")
}

// Wrote notes that a write was acknowledged at a revision. Call it for each key that the request
// has changed. Do not call it for a write that changed nothing, such as the deletion of a key that
// did not exist.
func (r *Request) Wrote(revision int64, key, value string) {
	c := r.checker
	c.mu.Lock()
	defer c.mu.Unlock()
	c.value(r.member, change{revision, key}, value)
	r.keys = append(r.keys, key)
	if !r.answered(revision, r.known+1, "a write of "+key) {
		return
	}
	if other := c.writers[revision]; other != nil && other != r {
		c.report.Fail(Agree, "two writes were acknowledged at revision %d. One is that of %s at %s, the other that of %s at %s.",
			revision, other.keys[0], other.member, key, r.member)
	}
	c.writers[revision] = r
}

// answered notes the revision of an answer, and reports whether it is least or later.
func (r *Request) answered(revision, least int64, request string) bool {
	c := r.checker
	c.latest = max(c.latest, revision)
	if revision < least { // failures are told apart by the first sentence, without the request
		c.report.Fail(Monotonic, "%s answers at revision %d, and a client knew before that it must be %d or later. The request was %s.",
			r.member, revision, least, request)
	}
	return revision >= least
}
