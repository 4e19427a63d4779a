package gotest

import "testing"

func TestCallsFail(t *testing.T) {
	for call, want := range map[string]bool{`w.Fail("once", "twice")`: true, `op.Fail("refused")`: false, `t.Fail()`: false} {
		if got := callsFail("x_test.go", "package x\nfunc f() { "+call+" }"); got != want {
			t.Errorf("%s: got %v", call, got)
		}
	}
}
