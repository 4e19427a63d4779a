//go:build unix

package sweep

import (
	"errors"
	"fmt"
	"log"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/hmdsefi/faultline/cmd-faultline/internal/findings"
)

// found describes the findings of a campaign, one on each line.
func found(t *testing.T, c *Campaign) string {
	t.Helper()
	list, err := c.File.Findings()
	if err != nil {
		t.Fatal(err)
	}
	text := ""
	for _, f := range list {
		text += fmt.Sprintf("%s ×%d %s\n", f.State, f.Seeds, f.Site)
	}
	return text
}

// A crash with another message is a new finding. A crash that the file has stays known.
func TestCrashesAreToldApart(t *testing.T) {
	t.Parallel()
	c := campaign(t, filepath.Join(t.TempDir(), "f.db"), Options{Seeds: 8})
	old := findings.Test{Package: "p", Name: "TestA", Code: "old"}
	if err := c.File.AddTest(&old); err != nil {
		t.Fatal(err)
	}
	const site = "exited with status 1: entry # is corrupt"
	_, err := c.File.Save(old, findings.Result{Part: findings.Part{After: 4}, Failures: []findings.Failure{{
		Signature: findings.Signature{Kind: "crash", Check: "crash", Site: site}, Seed: "number 3", Seeds: 1,
		Message: "the test process exited with status 1, twice; FAULTLINE_FROM=3 FAULTLINE_SEEDS=1 runs the seed\nentry 3 is corrupt"}}})
	if err := errors.Join(err, c.File.EndSweep([]int64{1}), c.Run(t.Context(), []*Binary{player(t, "two crashes")})); err != nil {
		t.Fatal(err)
	}
	const want = "new ×1 exited with status 1: term # is stale\nknown ×3 exited with status 1: entry # is corrupt\n"
	if got := found(t, c); got != want {
		t.Errorf("the findings are\n%swant\n%s", got, want)
	}
}

// exceedMemoryLimit limits the address space of this process, and then asks for more. It never
// touches that memory, so the machine does not have to provide it.
func exceedMemoryLimit() {
	status, err := os.ReadFile("/proc/self/status")
	if err != nil {
		log.Fatal(err)
	}
	_, size, _ := strings.Cut(string(status), "VmSize:")
	var limit syscall.Rlimit
	if _, err := fmt.Sscan(size, &limit.Cur); err != nil {
		log.Fatal(err)
	}
	limit.Cur = limit.Cur<<10 + 256<<20
	limit.Max = limit.Cur
	if err := syscall.Setrlimit(syscall.RLIMIT_AS, &limit); err != nil {
		log.Fatal(err)
	}
	runtime.KeepAlive(make([]byte, 1<<30))
}

// A process that dies once causes a message. One that dies again is a finding.
func TestProcessIsLost(t *testing.T) {
	t.Parallel()
	const killed, memory = "ended by a signal: killed", "exited with status 2: fatal error: out of memory"
	note := func(cause string) string {
		return "TestA of p lost a test process at seed number 7 (" + cause + "); a new process ran the seed again. If memory is short, lower --processes\n"
	}
	build, ok := debug.ReadBuildInfo()
	race := ok && slices.Contains(build.Settings, debug.BuildSetting{Key: "-race", Value: "true"})
	for _, one := range []struct{ behavior, says, finds string }{
		{"killed once", note(killed), ""},
		{"killed", "", "new ×1 " + killed + "\n"},
		{"out of memory once", note(memory), ""},
		{"out of memory", "", "new ×1 " + memory + "\n"},
	} {
		t.Run(one.behavior, func(t *testing.T) {
			if strings.Contains(one.behavior, "memory") && (runtime.GOOS != "linux" || race) {
				t.Skip("the memory limit needs Linux, without the race detector")
			}
			t.Parallel()
			c, h := campaign(t, filepath.Join(t.TempDir(), "f.db"), Options{Seeds: 300}), &heard{}
			c.Say = h.say
			if err := c.Run(t.Context(), []*Binary{player(t, one.behavior)}); err != nil {
				t.Fatal(err)
			}
			wantWhole(t, c)
			if got := found(t, c); h.text != one.says || got != one.finds {
				t.Errorf("the campaign says %q and finds %q, want %q and %q", h.text, got, one.says, one.finds)
			}
		})
	}
}
