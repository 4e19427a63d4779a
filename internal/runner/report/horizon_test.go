package report

import (
	"math"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/simgo"
)

func TestTimerThatIsTurnedOffIsNotListed(t *testing.T) {
	var h horizon
	h.merge(horizon{Timers: []simgo.Timer{{Length: math.MaxInt64, At: "off.go:1"}, {Length: time.Hour, At: "hourly.go:2"}}})
	var b strings.Builder
	if h.write(&b); !strings.Contains(b.String(), "never fired: 1h0m0s at hourly.go:2;") {
		t.Errorf("want only the hourly timer in %q", &b)
	}
}
