package simgo_test

import (
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
)

// TestEnvironment gives a program the variables of the test, and none of the real machine.
func TestEnvironment(t *testing.T) {
	t.Setenv("SERVICE_MODE", "fast")
	for _, name := range []string{"TMPDIR", "HTTP_PROXY", "https_proxy", "LC_ALL", "FAULTLINE_SEED", "HOME", "PATH"} {
		t.Setenv(name, "of the real machine")
	}
	var env []string
	temp := ""
	simulate(t, kernel.Config{}, func(w *world) {
		w.AddNode("n1", w.rt.Main(func() { env, temp = os.Environ(), os.TempDir() }))
	}, runFor(time.Second)).mustPass(t)
	for _, want := range []string{"SERVICE_MODE=fast", "HOME=/root", "PATH=/usr/local/bin:/usr/bin:/bin"} {
		if !slices.Contains(env, want) {
			t.Errorf("the program does not have %s", want)
		}
	}
	for _, name := range []string{"TMPDIR", "HTTP_PROXY", "https_proxy", "LC_ALL", "FAULTLINE_SEED", "HOME", "PATH"} {
		if slices.Contains(env, name+"=of the real machine") {
			t.Errorf("the program has %s of the real machine", name)
		}
	}
	if temp != "/tmp" {
		t.Errorf("os.TempDir returns %q, want /tmp", temp)
	}
}

// TestTimeZone runs a program in UTC wherever the test runs, or in the zone of the test's choice.
func TestTimeZone(t *testing.T) {
	start := time.Local
	defer func() { time.Local = start }()
	for _, zone := range []*time.Location{start, time.FixedZone("UTC+9", 9*60*60)} {
		time.Local = zone
		hour := 0
		simulate(t, kernel.Config{}, func(w *world) {
			w.AddNode("n1", w.rt.Main(func() { hour = time.Now().Hour() }))
		}, runFor(time.Second)).mustPass(t)
		want := 0
		if zone != start {
			want = 9
		}
		if hour != want {
			t.Errorf("in the zone %v, a program starts at %d o'clock, want %d", zone, hour, want)
		}
		if time.Local != zone {
			t.Errorf("the run has left the zone %v to the test, not %v", time.Local, zone)
		}
	}
}

func TestMayBeSecret(t *testing.T) {
	for pair, want := range map[string]bool{
		"GITHUB_TOKEN=x":                 true,
		"AWS_SECRET_ACCESS_KEY=x":        true,
		"PGPASSWORD=x":                   true,
		"STRIPE_KEY=x":                   true,
		"DATABASE_URL=mysql://me:x@db/a": true,
		"DATABASE_URL=mysql://db:3306/a": false,
		"KEY_COUNT=3":                    false,
		"LOG_LEVEL=debug":                false,
	} {
		if name, value, _ := strings.Cut(pair, "="); simgo.MayBeSecret(name, value) != want {
			t.Errorf("%s: want %t", pair, want)
		}
	}
}
