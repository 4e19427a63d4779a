package kernel_test

import (
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/kernel"
)

func TestBriefStack(t *testing.T) {
	for stack, want := range map[string]string{
		"a:1 a:2 b:3":           "a:1 a:2 b:3",
		"a:1 a:2 a:3 a:4":       "a:1 a:2 a:3",
		"a:1 a:2 a:3 b:4":       "a:1 a:2 b:4",
		"a:1 a:2 x/b:3 y/b:4 c": "a:1 x/b:3 y/b:4",
	} {
		if got := strings.Join(kernel.BriefStack(strings.Fields(stack)), " "); got != want {
			t.Errorf("%s becomes %s, want %s", stack, got, want)
		}
	}
}
