package simgo_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"runtime/metrics"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/simgo"
	"github.com/hmdsefi/faultline/simgo/internal/testprogram"
)

// Our two searches switch at the same places, so comparing them cannot show that a place is missing. Here the scripts
// also run on Go's own runtime, and yield at random between their steps.
//
// That process has one processor and no garbage collector. So it keeps to what the searches assume: a call into the
// standard library is one step, and a pool loses nothing.

// realScript is a script, and what Go's own runtime has made of it.
type realScript struct {
	Script   testprogram.Script
	Outcomes map[string]bool
}

// startsGoroutines matches the operations that do.
var startsGoroutines = regexp.MustCompile(`\{(go|groupGo|zeroFunc|stopZeroFunc|afterFunc) `)

// Every outcome on Go's own runtime is one that the reduced search enumerates. With one goroutine they are the same.
func TestAgreesWithTheRealRuntime(t *testing.T) {
	if len(raceFlags()) > 0 {
		t.Skip("some scripts have data races on purpose, and the race detector drops objects of pools")
	}
	var scripts []realScript
	for n := range seeds(156, 2600) {
		script := testprogram.NewInstantScript(n)
		scripts = append(scripts, realScript{Script: script}, realScript{Script: testprogram.Script{slices.Concat(script...)}})
	}
	var compared, seen, enumerated int
	for batch := range slices.Chunk(scripts, 50) { // a process keeps the goroutines that wait forever
		for _, native := range runOnRealRuntime(t, batch) {
			got := scripted{t: t, script: native.Script}.reduced(new(simgo.Reduction), 500)
			if got == nil || native.Outcomes == nil {
				continue
			}
			compared, seen, enumerated = compared+1, seen+len(native.Outcomes), enumerated+len(got)
			if lost := missing(native.Outcomes, got); len(lost) > 0 {
				t.Errorf("%v: the search lacks %q", native.Script, lost)
			}
			isSequential := len(native.Script) == 1 && !startsGoroutines.MatchString(fmt.Sprint(native.Script))
			if isSequential && !choosesCases.MatchString(fmt.Sprint(native.Script)) {
				if extra := missing(got, native.Outcomes); len(extra) > 0 {
					t.Errorf("%v: the real runtime never gives %q", native.Script, extra)
				}
			}
		}
	}
	t.Logf("%d of %d scripts: the real runtime has shown %d of %d outcomes", compared, len(scripts), seen, enumerated)
	if compared < len(scripts)*3/4 || seen < enumerated/4 {
		t.Error("too little was compared")
	}
}

// choosesCases matches the operations for which Go leaves a choice: of a select, or of a pool.
var choosesCases = regexp.MustCompile(`either|Or|pool`)

// runOnRealRuntime returns the scripts with their outcomes.
func runOnRealRuntime(t *testing.T, scripts []realScript) []realScript {
	t.Helper()
	binary, file := os.Getenv(realBinaryVariable), filepath.Join(t.TempDir(), "scripts.json")
	if binary == "" {
		t.Skip("run the test with go test, which also builds it with Go's own runtime")
	}
	writeScripts(t, file, scripts)
	cmd := exec.Command(binary, "-test.run=^TestOnTheRealRuntime$")
	cmd.Env = append(os.Environ(), realScriptsVariable+"="+file, "GOMAXPROCS=1", "GOGC=off", "GODEBUG=asyncpreemptoff=1")
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return readScripts(t, file)
}

func writeScripts(t *testing.T, file string, scripts []realScript) {
	t.Helper()
	text, err := json.Marshal(scripts)
	if err == nil {
		err = os.WriteFile(file, text, 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
}

func readScripts(t *testing.T, file string) (scripts []realScript) {
	t.Helper()
	text, err := os.ReadFile(file)
	if err == nil {
		err = json.Unmarshal(text, &scripts)
	}
	if err != nil {
		t.Fatal(err)
	}
	return scripts
}

// TestOnTheRealRuntime is the other process of TestAgreesWithTheRealRuntime.
func TestOnTheRealRuntime(t *testing.T) {
	file := os.Getenv(realScriptsVariable)
	if file == "" {
		t.Skip("it is a part of another test")
	}
	scripts, dir, isCoarse := readScripts(t, file), t.TempDir(), clockIsCoarse()
	for i := range scripts {
		s, runs := &scripts[i], seeds(100, 400)
		if isCoarse && waitsANanosecond.MatchString(fmt.Sprint(s.Script)) {
			continue
		}
		if s.Outcomes = map[string]bool{}; len(s.Script) == 1 {
			runs = 10
		}
		for seed := range runs {
			// A busy machine can preempt a goroutine anywhere. An outcome counts only if its yields repeat it.
			outcome := runReally(t, s.Script, dir, seed)
			repeats := func() bool { return runReally(t, s.Script, dir, seed) == outcome }
			if !s.Outcomes[outcome] && repeats() && repeats() {
				s.Outcomes[outcome] = true
			}
		}
	}
	writeScripts(t, file, scripts)
}

var waitsANanosecond = regexp.MustCompile(`(zeroContext|briefTimer) 1`)

// clockIsCoarse reports whether two readings of the clock can be equal. The simulation assumes that they cannot.
func clockIsCoarse() bool {
	for range 1000 {
		if now := time.Now(); time.Since(now) == 0 {
			return true
		}
	}
	return false
}

// runReally runs a script with the yields of a seed, until all of its goroutines have ended or wait.
func runReally(t *testing.T, script testprogram.Script, dir string, seed uint64) string {
	_, _ = os.Remove(filepath.Join(dir, "file")), os.Unsetenv("SCRIPT") // an earlier run may have made them
	var mu sync.Mutex
	r := rand.New(rand.NewPCG(seed, 0))
	outcome := script.Start(testprogram.Host{
		Go: func(f func()) { go f() },
		Yield: func() {
			mu.Lock()
			yields := []int{0, 0, 0, 1, 2, 12}[r.IntN(6)]
			mu.Unlock()
			for range yields {
				runtime.Gosched()
			}
		},
		Test: func(f func(*testing.T)) { t.Run("script", f) },
		Dir:  dir,
		Late: time.Hour,
	})
	busy := []metrics.Sample{{Name: "/sched/goroutines/runnable:goroutines"}, {Name: "/sched/goroutines/not-in-go:goroutines"}}
	for idle := 0; idle < 3; idle++ {
		runtime.Gosched()
		if metrics.Read(busy); busy[0].Value.Uint64()+busy[1].Value.Uint64() > 0 {
			idle = 0
		}
	}
	return outcome()
}
