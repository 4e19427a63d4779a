package words

import (
	"slices"
	"testing"
)

func TestSplitAndJoin(t *testing.T) {
	want := []string{"-race", "-tags=a b", "-ldflags=-X 'main.v=1 2'", "-run=it's"}
	got := Split(` -race  '-tags=a b' "-ldflags=-X 'main.v=1 2'" -run=it's`)
	if again := Split(Join(got)); !slices.Equal(got, want) || !slices.Equal(again, want) {
		t.Errorf("got %q and %q, want %q", got, again, want)
	}
	if Join(nil) == "" {
		t.Error("an empty list does not override a stored GOFLAGS")
	}
}
