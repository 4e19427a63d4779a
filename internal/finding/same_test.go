package finding

import (
	"testing"

	"github.com/hmdsefi/faultline/kernel"
)

func TestWrongFieldsTellFailuresApart(t *testing.T) {
	race := func(fields ...string) Key {
		return Key{Check: "are serial", Site: "neither order", Breach: &kernel.Breach{Fields: fields}}
	}
	stored := func(k Key) Key { return Key{Check: k.Check, Site: k.SiteWithFields()} }
	for _, c := range []struct {
		a, b                 Key
		isSame, isSameInFile bool
	}{
		{race("[].title"), race("[].balance"), false, false},
		{race("line1"), race("line2"), false, false},
		{race("clicks"), race("clicks", "total"), false, false},
		{race("total", "clicks"), race("clicks", "total"), true, true},
		{race(), race("clicks"), false, true}, // an older file names no fields
	} {
		if got := SameFailure(c.a, c.b); got != c.isSame {
			t.Errorf("SameFailure(%v, %v) = %v", c.a.Breach, c.b.Breach, got)
		}
		if got := SameAfterEdits(stored(c.a), stored(c.b)); got != c.isSameInFile {
			t.Errorf("SameAfterEdits(%v, %v) = %v", c.a.Breach, c.b.Breach, got)
		}
	}
}
