package stops

import (
	"fmt"
	"runtime"
	"testing"
)

// The command "mine" selects the frame at this place, so the place must not be in faultline.
func TestInnermostCallerSkipsFaultline(t *testing.T) {
	_, file, line, _ := runtime.Caller(0)
	got := innermostCaller()
	if want := fmt.Sprintf("%s:%d", file, line+1); got != want {
		t.Errorf("innermostCaller() = %s, want %s", got, want)
	}
}
