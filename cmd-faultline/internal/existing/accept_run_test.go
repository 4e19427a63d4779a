package existing

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/internal/accepted"
)

// ledgerTest has one check, which a kill in either of two functions or a step of the clock can fail.
const ledgerTest = `package ledger

import (
	"os"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
)

func has(bug string) bool { return os.Getenv(bug) != "" }

func debit(f *os.File) {
	f.WriteString("(")
	f.WriteString(")")
}

func credit(f *os.File) {
	f.WriteString("[")
	f.WriteString("]")
}

func TestLedger(t *testing.T) {
	debits, credits, usesClock := has("DEBIT"), has("CREDIT"), has("CLOCK")
	faultline.Run(t, faultline.Options{Duration: 10 * time.Second, ShrinkBudget: -1}, func(w *faultline.World) {
		w.GoServer("app", func(*faultline.Node) {
			text, _ := os.ReadFile("ledger")
			f, _ := os.OpenFile("ledger", os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
			for began := time.Now(); ; time.Sleep(time.Second) {
				if len(text)%2 == 1 || usesClock && time.Since(began.Round(0)) != time.Since(began) {
					w.Fail("the ledger is whole", "it is not")
				}
				if debits {
					debit(f)
				}
				if credits {
					credit(f)
				}
			}
		})
		w.Faults(fault.Default().Only(fault.Kill, fault.ClockStep))
	})
}
`

func TestAcceptedFailureOfRunHidesNoOtherCause(t *testing.T) {
	needs(t, "END_TO_END")
	t.Setenv("FAULTLINE_ARTIFACTS", "off")
	t.Setenv("FAULTLINE_PARALLEL", "2")
	dir := t.TempDir()
	writeFiles(t, dir, map[string]string{"go.mod": "module example.com/ledger\n\ngo 1.27.0\n", "ledger_test.go": ledgerTest})
	t.Setenv("DEBIT", "1")
	result, out := run(t, dir, "--accept")
	entries, _ := os.ReadFile(filepath.Join(dir, accepted.FileName))
	if result.Failed || !strings.Contains(string(entries), "after kill on app in debit") {
		t.Fatalf("accepting has written\n%s\n%s", entries, out)
	}
	if result, out := run(t, dir); result.Failed || len(result.Stale) > 0 {
		t.Errorf("the accepted failure is red, or stale (%v):\n%s", result.Stale, out)
	}
	for bug, cause := range map[string]string{"CREDIT": "here it needs kill on app in credit", "CLOCK": "here it needs clock-step"} {
		t.Setenv(bug, "1")
		if result, out := run(t, dir); !result.Failed || !strings.Contains(out, cause) {
			t.Errorf("want a failure that says %q:\n%s", cause, out)
		}
		t.Setenv(bug, "")
	}
	t.Setenv("DEBIT", "")
	if result, out := run(t, dir); result.Failed || len(result.Stale) == 0 {
		t.Errorf("the entry of a fixed bug is not stale:\n%s", out)
	}
}

// Here both bugs take a while, so that random kills find them. A heartbeat comes between each bug and its kill.
func TestAcceptedRandomFaultHidesNoOtherPlace(t *testing.T) {
	needs(t, "END_TO_END")
	t.Setenv("FAULTLINE_ARTIFACTS", "off")
	t.Setenv("FAULTLINE_SITES", "off")
	dir := t.TempDir()
	const heartbeat = `func beat() { os.WriteFile("alive", nil, 0o600); time.Sleep(time.Second) }`
	writeFiles(t, dir, map[string]string{"go.mod": "module example.com/ledger\n\ngo 1.27.0\n", "ledger_test.go": ledgerTest + heartbeat})
	edit(t, filepath.Join(dir, "ledger_test.go"), `("(")`, `("("); beat()`, `("[")`, `("["); beat()`)
	t.Setenv("DEBIT", "1")
	_, accepting := run(t, dir, "--accept")
	t.Setenv("FAULTLINE_BASE_SEED", "2")
	if result, out := run(t, dir); result.Failed {
		t.Errorf("the accepted failure is red with other seeds:\n%s\nafter\n%s", out, accepting)
	}
	t.Setenv("CREDIT", "1")
	if result, out := run(t, dir); !result.Failed || !strings.Contains(out, "here it needs kill on app in credit") {
		t.Errorf("the second bug is hidden:\n%s", out)
	}
}

// A service's test runs its main package, which only a binary of go test can build. Its gate is go test too.
func TestAcceptedFailureOfACommand(t *testing.T) {
	needs(t, "END_TO_END")
	t.Setenv("FAULTLINE_ARTIFACTS", "off")
	const replacements = "replace {{.Path}} => {{.Dir}}"
	modules, err := exec.Command("go", "list", "-m", "-f", replacements).Output()
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	writeFiles(t, dir, map[string]string{
		"go.mod": "module example.com/app\n\ngo 1.27.0\n" + string(modules),
		"main.go": `package main

import ("os"; "time")

func main() {
	if os.Mkdir("lock", 0o700) != nil {
		panic("the lock is stale")
	}
	time.Sleep(time.Hour)
}
`,
		"main_test.go": `package main

import ("testing"; "github.com/hmdsefi/faultline/fault"; "github.com/hmdsefi/faultline/faultline")

func TestApp(t *testing.T) {
	faultline.Run(t, faultline.Options{Seeds: 10}, func(w *faultline.World) {
		w.Command("app", ".")
		w.Faults(fault.Default().Only(fault.Kill))
	})
}

func TestOrdinary(t *testing.T) {
	faultline.Test(t, func(t *testing.T) { go func() { <-make(chan int) }() })
}
`})
	t.Setenv("GOWORK", "off")
	if out, err := exec.Command("go", "-C", dir, "mod", "tidy").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	_, accepting := run(t, dir, "--accept")
	out, err := exec.Command("go", "-C", dir, "test", "-v", "-vet=off").CombinedOutput()
	if err != nil || !strings.Contains(string(out), "the lock is stale | needs kill") {
		t.Errorf("go test does not pass over the failure (%v):\n%s\nafter\n%s", err, out, accepting)
	}
	const unmet = "has covered nothing"
	if strings.Contains(string(out), unmet) {
		t.Errorf("go test warns of an entry that has covered a failure:\n%s", out)
	}
	edit(t, filepath.Join(dir, "main.go"), `panic("the lock is stale")`, "")
	out, err = exec.Command("go", "-C", dir, "test", "-vet=off").CombinedOutput()
	if err != nil || !strings.Contains(string(out), unmet) {
		t.Errorf("go test does not warn of the entry of a fixed bug (%v):\n%s", err, out)
	}
}

const counterTest = `package counter

import ("os"; "sync"; "sync/atomic"; "testing"; "github.com/hmdsefi/faultline/faultline")

func losesUpdate() bool {
	var n atomic.Int32
	var wg sync.WaitGroup
	for range 2 {
		wg.Go(func() { n.Store(n.Load() + 1) })
	}
	wg.Wait()
	return n.Load() != 2
}

func TestCounter(t *testing.T) {
	hits, misses := os.Getenv("HITS") != "", os.Getenv("MISSES") != ""
	faultline.Test(t, func(t *testing.T) {
		if hits && losesUpdate() {
			t.Error("a hit is lost")
		}
		if misses && losesUpdate() {
			t.Error("a miss is lost")
		}
	})
}
`

func TestAcceptedFailureOfTest(t *testing.T) {
	needs(t, "END_TO_END")
	t.Setenv("FAULTLINE_ARTIFACTS", "off")
	dir := t.TempDir()
	writeFiles(t, dir, map[string]string{"go.mod": "module example.com/counter\n\ngo 1.27.0\n", "counter_test.go": counterTest})
	t.Setenv("HITS", "1")
	result, out := run(t, dir, "--accept")
	entries, _ := os.ReadFile(filepath.Join(dir, accepted.FileName))
	if result.Failed || !strings.Contains(string(entries), "TestCounter | order of goroutines") {
		t.Fatalf("accepting has written\n%s\n%s", entries, out)
	}
	if result, out := run(t, dir); result.Failed || len(result.Stale) > 0 {
		t.Errorf("the accepted failure is red, or stale (%v):\n%s", result.Stale, out)
	}
	t.Setenv("MISSES", "1")
	if result, out := run(t, dir); !result.Failed || !strings.Contains(out, "a miss is lost") {
		t.Errorf("the second bug is hidden:\n%s", out)
	}
	t.Setenv("HITS", "")
	t.Setenv("MISSES", "")
	if result, out := run(t, dir); result.Failed || len(result.Stale) != 1 {
		t.Errorf("the entry of a fixed bug is not stale:\n%s", out)
	}
}
