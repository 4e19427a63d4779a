package kernel

import "time"

// Namer gives each occurrence a name, which keys its random draws. The name combines the kind, the
// time window ([Soon]) and a count of that kind in the window. Names are stable: an extra message
// on a link does not rename messages in later windows, as a plain counter would. A short delay
// seldom changes a name, as an exact time would.
//
// The counts share a table of a fixed size. Two kinds that collide briefly share a count, but their
// names still differ. The zero value is ready for use, by one run.
type Namer struct {
	recent *[1 << 9]recent // nil until the first name; the runs of most ordinary tests need none
}

// recent counts what came in one span of time.
type recent struct{ span, count uint64 }

// Soon is the length of a [Namer]'s time window, about 8.4 ms. The first window starts at time 0.
const Soon time.Duration = 1 << soonBits

const soonBits = 23

// KeyOf hashes a string, which may be empty, to a kind for a [Namer]. The result is the same in
// every run and on every machine. Combine several keys with ^.
func KeyOf(name string) uint64 { return NewStream(0, name).At(0) }

// Next names the next occurrence of a kind. The time must not decrease between calls. A kind is any
// number; see [KeyOf]. Names are never 0, and two collide with a probability of 2^-64.
func (n *Namer) Next(kind uint64, now Time) uint64 {
	if n.recent == nil {
		n.recent = new([1 << 9]recent)
	}
	kind = mix64(kind + golden)
	r := &n.recent[kind%uint64(len(n.recent))]
	if span := uint64(now) >> soonBits; r.span != span {
		*r = recent{span: span}
	}
	r.count++
	return r.name(kind)
}

func (r *recent) name(mixedKind uint64) uint64 {
	return max(mix64(mixedKind^mix64(r.span<<24^r.count)), 1)
}

// CanName reports whether [Namer.Next] gives this name to one of the first 256 occurrences of a
// kind in the given time's window.
func CanName(name, kind uint64, at Time) bool {
	kind = mix64(kind + golden)
	r := recent{span: uint64(at) >> soonBits}
	for r.count < 256 {
		if r.count++; r.name(kind) == name {
			return true
		}
	}
	return false
}
