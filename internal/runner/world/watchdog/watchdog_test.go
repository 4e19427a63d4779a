package watchdog

import (
	"strings"
	"sync/atomic"
	"testing"
	"time"
)

func TestPreparationHasNoTimeout(t *testing.T) {
	var phase atomic.Pointer[string]
	phase.Store(Preparing)
	why := Watch(nil, new(atomic.Uint64), &phase, time.Millisecond, time.Now().Add(100*time.Millisecond))
	if !strings.Contains(why, "deadline") || !strings.HasSuffix(why, "the preparation of a service") {
		t.Errorf("the run is abandoned because %s", why)
	}
}
