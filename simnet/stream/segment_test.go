package stream

import (
	"reflect"
	"testing"

	"github.com/hmdsefi/faultline/kernel/fact"
	"github.com/hmdsefi/faultline/simnet/internal/digest"
)

// TestSegmentDigest: the method agrees with reflection, so it leaves out no field.
func TestSegmentDigest(t *testing.T) {
	full := &segment{Number: 1, Accepted: true, Token: 2, What: kindReset, Service: "db", Origin: "port", Seq: 3,
		Data: []byte("more than sixteen bytes"), Ack: 4, Window: 5, Probe: true, Sent: 6, Carries: &fact.Packet{}}
	var hasher digest.Hasher
	for _, s := range []*segment{full, {End: true}} {
		if want, _ := hasher.Sum(hasher.Type(reflect.TypeOf(s)), s); s.Digest() != want {
			t.Errorf("the digest of %+v is %x, want %x", s, s.Digest(), want)
		}
	}
}
