package existing

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/testpattern"
)

// publicSuites are modules that use goroutines, with the tests that can fail for a reason of their own.
var publicSuites = []struct {
	module string
	known  []string
}{
	// This test relies on a timeout of 10 ms.
	{module: "golang.org/x/sync@v0.24.0", known: []string{"TestWeightedAcquire"}},
	{module: "golang.org/x/time@v0.15.0"},
	{module: "github.com/gorilla/websocket@v1.5.3"},
	{module: "github.com/oklog/run@v1.1.0"},
	{module: "github.com/sony/gobreaker@v1.0.0"},
	// These tests never stop their tickers.
	{module: "github.com/cenkalti/backoff/v4@v4.3.0", known: []string{"TestTicker", "TestTickerDefaultTimer"}},
	// These tests configure a running pool, recover from the panic, and leave its workers.
	{module: "github.com/sourcegraph/conc@v0.3.0", known: []string{
		"TestContextPool", "TestErrorPool", "TestPool", "TestResultContextPool", "TestResultErrorGroup", "TestResultGroup"}},
	// These tests sleep for milliseconds in place of waiting.
	{module: "github.com/gammazero/workerpool@v1.1.3", known: []string{"TestOverflow", "TestReuseWorkers", "TestStop"}},
	{module: "github.com/jellydator/ttlcache/v3@v3.4.1", known: []string{
		// These tests rely on a margin of at most 10 ms, or lose a value to a check that assert.Never has left running.
		"Test_Cache_set", "Test_Cache_OnUpdate", "Test_Cache_OnInsertion", "Test_Cache_OnEviction",
		// The test's second call of Start can come after Stop, and then never ends.
		"Test_Cache_Start"}},
	{module: "github.com/alitto/pond@v1.9.2", known: []string{
		// The library leaks a goroutine that sends to a channel without a buffer.
		"TestGroupContextWithError", "TestGroupContextWithCanceledContext", "TestSubmitAndStopWaitFor",
		// A queued task can start after Stop has returned.
		"TestSubmitAndStopWithoutWaiting",
		// A task sees that the test's context is done before the pool's own context is, so a queued task starts.
		"TestSubmitWithContextCancelWithIdleTasks",
		// These tests rely on tasks that sleep for at most 10 ms.
		"TestTrySubmit", "TestStopWithPurging", "TestPoolWithCustomStrategy", "TestMetricsAndGetters"}},
	{module: "github.com/robfig/cron/v3@v3.0.1", known: []string{
		// These tests fail if they start just before a full second.
		"TestAddWhileRunningWithDelay", "TestMultipleEntries", "TestLocalTimezone", "TestNonLocalTimezone", "TestJobWithZeroTimeDoesNotRun",
		// This test fails in the first second of a year, where the default schedule starts.
		"TestJob",
		// These tests leave a goroutine that waits for a job that never runs.
		"TestStopCausesJobsToNotRun", "TestRemoveBeforeRunning", "TestRemoveWhileRunning",
		// These tests rely on a margin of a few milliseconds.
		"TestChainDelayIfStillRunning", "TestChainSkipIfStillRunning", "TestStopAndWait"}},
	// These tests rely on a margin of at most 10 ms.
	{module: "github.com/eapache/go-resiliency@v1.7.0", known: []string{
		"TestShutdownSuccess", "TestBatcherMultipleBatches", "TestBreakerErrorExpiry", "TestBreakerAsyncStateTransitions"}},
	// One test leaves a sleeper on a fake clock. In the other, the clock can run out before the test reads its ticker.
	{module: "github.com/jonboulle/clockwork@v0.5.0", known: []string{"TestFakeClockRace", "TestFakeTicker_DeliveryOrder"}},
	{module: "github.com/hashicorp/memberlist@v0.5.1", known: []string{
		// These tests expect the other side to be done when Join returns, but it replies before it merges.
		"TestMemberlist_Join_with_Labels", "TestMemberlist_JoinDifferentNetworksMultiMasks", "TestMemberlist_Join_Cancel",
		"TestMemberlist_Join_Protocol_Compatibility", "TestMemberlist_Join_IPv6",
		"TestMemberlist_Join_with_Labels_and_Encryption", "TestMemberlist_Join_Cancel_Passive",
		// These tests rely on a margin of at most 20 ms in a sleep or a timeout.
		"TestMemberlist_Leave", "TestMemberList_Probe", "TestMemberList_ProbeNode", "TestMemberList_ProbeNode_Suspect", "TestMemberList_ProbeNode_Awareness_OldProtocol",
		"TestMemberList_setProbeChannels", "TestMemberList_invokeAckHandler_Channel_Nack", "TestMemberList_SuspectNode", "TestMemberList_setAckHandler",
		// This test relies on a margin of 25 ms, which two stalls use up.
		"TestMemberList_ProbeNode_Suspect_Dogpile"}},
}

// TestPublicSuites runs the unmodified tests of public modules. At least 90% of them must be simulated.
// Examples and fuzz tests do not count, because they always run as under go test.
func TestPublicSuites(t *testing.T) {
	needs(t, "PUBLIC_SUITES")
	t.Setenv("FAULTLINE_SHRINK", "off")
	t.Setenv("FAULTLINE_ARTIFACTS", "off")
	for _, s := range publicSuites {
		t.Run(s.module, func(t *testing.T) {
			dir := t.TempDir()
			t.Chdir(dir)
			downloaded, err := goJSON[struct{ Dir string }](t.Context(), "mod", "download", "-json", s.module)
			if err != nil {
				t.Fatal(err)
			}
			dir = filepath.Join(dir, "module")
			if err := os.CopyFS(dir, os.DirFS(downloaded[0].Dir)); err != nil {
				t.Fatal(err)
			}
			result, out := run(t, dir, "--seeds=20", "./...")
			counts, all := map[string]int{}, 0
			for _, o := range result.Outcomes {
				if strings.HasPrefix(o.Test, "Test") {
					counts[verdictOf(o)]++
					all++
				}
				if o.Status == protocol.Failed && !slices.Contains(s.known, testpattern.Top(o.Test)) {
					t.Errorf("%s fails", o.Test)
				}
			}
			t.Log(counts)
			if all == 0 || 10*(counts["passed"]+counts["failed"]) < 9*all || 2*counts["passed"] < all {
				t.Error("too few tests run or pass")
			}
			if t.Failed() {
				t.Log(out)
			}
		})
	}
}
