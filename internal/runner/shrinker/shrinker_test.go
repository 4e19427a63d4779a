package shrinker

import (
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/shrink"
)

// Other failures are told apart by what they say, not by their check alone.
func TestOtherFindings(t *testing.T) {
	s := New(Config{Failure: &kernel.Failure{Kind: failure.KindFinal, Check: "kept", Message: "item 7 is lost"}})
	fails := func(message string) shrink.Verdict {
		return s.verdict(&kernel.Failure{Kind: failure.KindFinal, Check: "kept", Message: message})
	}
	if fails("item 9 is lost") != shrink.Same || fails("the index is broken\nat 3") != shrink.Other ||
		fails("the list is longer than "+strings.Repeat("very ", 50)+"long") != shrink.Other || fails("the index is broken") != shrink.Other {
		t.Error("what is the same failure, and what another")
	}
	if len(s.others) != 2 || !strings.HasSuffix(failure.OneLine(s.others[0]), ": the index is broken") || !strings.HasSuffix(failure.OneLine(s.others[1]), "…") {
		t.Errorf("others: %q", s.others)
	}
}

func TestAnotherCheckWithALikeMessageIsAnotherFailure(t *testing.T) {
	says := func(message string) *kernel.Failure {
		return &kernel.Failure{Kind: failure.KindUser, Check: "TestX", Message: message}
	}
	s := &Shrinker{Config: Config{Failure: says("x_test.go:7: got 1, want 9")}}
	if !s.same(says("x_test.go:7: got 8, want 9")) || s.same(says("x_test.go:12: got 1, want 9")) {
		t.Error("the line must decide, and not the values")
	}
}
