package finding

import (
	"strings"
	"testing"
)

func TestRenamed(t *testing.T) {
	for _, signature := range []string{
		"NAME/case | # wrong | t.Error() | @91cc",
		"leak | p.NAME | func NAME(t *testing.T) { go wait() } | @91cc",
		"panic | p.NAME.newClock | panic(err) | @91cc",
		"deadlock | p.NAME, p.TestOldest and p.NAME | other.TestOld(t) | @91cc",
	} {
		before, want := strings.ReplaceAll(signature, "NAME", "TestOld"), strings.ReplaceAll(signature, "NAME", "TestNew")
		if got := Renamed(before, "TestOld", "TestNew"); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
