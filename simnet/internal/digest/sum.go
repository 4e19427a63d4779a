package digest

// Sum is a digest that a method builds by hand, for a message that is sent very often.
type Sum uint64

// Uint adds a number.
func (s Sum) Uint(v uint64) Sum { return Sum(mix(uint64(s), v)) }

// Bool adds a truth value.
func (s Sum) Bool(v bool) Sum {
	if v {
		return s.Uint(1)
	}
	return s.Uint(0)
}

// Bytes adds bytes and their number.
func (s Sum) Bytes(b []byte) Sum { return Sum(mixBytes(uint64(s), b)) }

// Text adds a string.
func (s Sum) Text(text string) Sum { return Sum(mixString(uint64(s), text)) }
