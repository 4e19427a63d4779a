package existing

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/pprof/profile"
)

// stopAt cancels a context once some texts have been written.
type stopAt struct {
	written strings.Builder
	texts   []string
	cancel  func()
}

func (s *stopAt) Write(b []byte) (int, error) {
	s.written.Write(b)
	if !slices.ContainsFunc(s.texts, func(text string) bool { return !strings.Contains(s.written.String(), text) }) {
		s.cancel()
	}
	return len(b), nil
}

func TestStoppedRunKeepsItsFailures(t *testing.T) {
	dir := quickModule(t, "accepted")
	writeFiles(t, dir, map[string]string{"hides_test.go": `package accepted

import ("testing"; "time")

func TestSlow(*testing.T) {
	testing.AllocsPerRun(1, func() {})
	time.Sleep(time.Hour)
}

func TestQuick(t *testing.T) { t.Error("the total is wrong") }
`})
	t.Chdir(dir)
	t.Setenv("GOWORK", "off")
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	out := &stopAt{texts: []string{"found in example.com/accepted TestQuick", "searched 2 of 2 test functions; TestSlow (on the real machine)"}, cancel: cancel}
	result, err := Run(ctx, &Request{Packages: []string{"."}}, Options{Version: "(devel)", Stdout: out, Stderr: out})
	if !errors.Is(err, context.Canceled) || !strings.Contains(err.Error(), "after 1 failure:") {
		t.Errorf("got %v, want a run that shows its progress and is then stopped\n%s", err, &out.written)
	}
	if result == nil || !result.Stopped || classes(result)["TestQuick"] == "" {
		t.Errorf("the result for the summary lacks the failure: %+v", result)
	}
	if _, report, _ := strings.Cut(out.written.String(), "--- FAIL: TestQuick"); !strings.Contains(report, "replay:") {
		t.Errorf("the report is lost:\n%s", &out.written)
	}
}

func TestCPUProfileHasTheSimulation(t *testing.T) {
	dir := quickModule(t, "accepted")
	writeFiles(t, dir, map[string]string{"hides_test.go": `package accepted

import ("crypto/sha512"; "testing")

func TestComputes(*testing.T) { sha512.Sum512(make([]byte, 50<<20)) }
`})
	_, out := run(t, dir, "--seeds=1", "-cpuprofile=cpu.prof")
	data, _ := os.ReadFile(filepath.Join(dir, "cpu.prof"))
	if p, err := profile.ParseData(data); err != nil || !strings.Contains(p.String(), "accepted.TestComputes") {
		t.Errorf("the profile lacks the test (%v):\n%s", err, out)
	}
}
