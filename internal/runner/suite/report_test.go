package suite

import (
	"slices"
	"testing"
)

func TestOnlyNumbersOfPackageTestingAreTakenAway(t *testing.T) {
	siblings := []string{"T/a", "T/a#01", "T/b#01", "T/#00", "T/a#02", "T/#01", "T/a#07"}
	want := []string{"T/a", "T/a", "T/b#01", "T/", "T/a", "T/", "T/a#07"}
	var got []string
	given := repeats{}
	for _, name := range siblings {
		got = append(got, given.unnumbered(name))
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
