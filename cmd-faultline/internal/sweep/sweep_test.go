//go:build unix

package sweep

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/cmd-faultline/internal/findings"
	"github.com/hmdsefi/faultline/cmd-faultline/internal/queue"
	"github.com/hmdsefi/faultline/internal/realtime"
)

// Whatever becomes of the processes, each seed of a part is counted once.
func TestProcessesThatEnd(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		behavior string
		after    int64
		failures string
		err      string
	}{
		{"fails", 20, "invariant ×2 at 3", ""},
		{"killed", 20, "crash ×1 at 7", ""},
		{"killed once", 20, "", ""},
		{"log.Fatal", 20, "crash ×1 at 7", ""},
		{"simulated disk", 20, "invariant ×2 at 3", ""},
		{"has a subtest", 20, "", ""},
		{"undecided", 20, "", ""},
		{"hangs", 20, "timeout ×1 at 7", ""},
		{"full", 7, "", "the disk is full: write results.jsonl: no space left on device; free some space"},
		{"wrong", 0, "", "TestA of p does not run its seeds:\nthe setup is wrong"},
	} {
		t.Run(c.behavior, func(t *testing.T) {
			h := &heard{}
			r, err := RunPart(t.Context(), player(t, c.behavior), findings.Test{Package: "p", Name: "TestA"}, findings.Part{After: 20}, h.say)
			if (h.text != "") != (c.behavior == "killed once") {
				t.Errorf("the messages are %q", h.text)
			}
			got := ""
			for _, f := range r.Failures {
				got += fmt.Sprintf("%s ×%d at %d", f.Kind, f.Seeds, f.Index)
			}
			if r.After != c.after || got != c.failures {
				t.Errorf("%d seeds with %q, want %d with %q", r.After, got, c.after, c.failures)
			}
			if err == nil && c.err != "" || err != nil && (c.err == "" || !strings.Contains(err.Error(), c.err)) {
				t.Errorf("the error is %v, want %q", err, c.err)
			}
		})
	}
}

// A run that a seed needs is no seed, and only its whole name replays it.
func TestFailedRunBeforeASeed(t *testing.T) {
	t.Parallel()
	b := player(t, "has a wrong first run")
	r, err := RunPart(t.Context(), b, findings.Test{Package: "p", Name: "TestA"}, findings.Part{After: 20}, func(string) {})
	if err != nil || r.After != 20 || len(r.Failures) != 1 || r.Failures[0].Seed != "0x0000000000000000:baseline" {
		t.Errorf("the result is %+v (%v), want 20 seeds and one failure with its whole name", r, err)
	}
}

func campaign(t *testing.T, path string, o Options) *Campaign {
	t.Helper()
	f, err := findings.OpenForSweep(path)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = f.Close() })
	o.Processes, o.Artifacts = 2, t.TempDir()
	q, err := queue.Start(t.TempDir(), func(string) {})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(q.Close)
	return &Campaign{Options: o, File: f, Queue: q, Say: func(text string) { t.Log(text) }}
}

func status(t *testing.T, c *Campaign) Status {
	t.Helper()
	s, err := c.Status()
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// runSome runs a campaign, and stops it soon after the first seeds.
func runSome(t *testing.T, c *Campaign, b *Binary) {
	t.Helper()
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	go func() {
		defer stop()
		for ctx.Err() == nil {
			if s, err := c.Status(); err != nil || s.Seeds > 0 {
				return
			}
			time.Sleep(time.Millisecond)
		}
	}()
	if err := c.Run(ctx, []*Binary{b}); err != nil {
		t.Fatal(err)
	}
}

// A campaign that is stopped goes on where it was, and has run each seed once.
func TestCampaignResumes(t *testing.T) {
	t.Parallel()
	path, b := filepath.Join(t.TempDir(), "f.db"), player(t, "slow")
	seeds := int64(0)
	for range 3 {
		c := campaign(t, path, Options{Seeds: 300})
		runSome(t, c, b)
		seeds += status(t, c).Seeds
		if err := c.File.Close(); err != nil {
			t.Fatal(err)
		}
	}
	if seeds == 0 || seeds >= 300 {
		t.Errorf("%d seeds were run before the end; the test needs some, and not all", seeds)
	}
	c := campaign(t, path, Options{Seeds: 300})
	if err := c.Run(t.Context(), []*Binary{b}); err != nil {
		t.Fatal(err)
	}
	s := status(t, c)
	done, err := c.File.Done(s.Tests[0].Test)
	if err != nil || seeds+s.Seeds != 300 || s.Tests[0].Seeds != 300 || !slices.Equal(done, []findings.Part{{First: 0, After: 300}}) {
		t.Errorf("the campaigns ran %d and %d seeds, the file has %d, in %v (%v)", seeds, s.Seeds, s.Tests[0].Seeds, done, err)
	}
}

// A campaign finds all tests that run seeds, whatever an earlier one was told to run.
func TestCampaignFindsTests(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "f.db")
	for _, c := range []struct {
		behavior, pattern string
		want              string
		err               string
	}{
		{"two tests", "TestB$", "TestB", ""},
		{"two tests", "", "TestA TestB", ""},
		{"log.Fatal at first", "", "TestA", ""},
		{"exits", "", "", "TestDB of p ends the process, which exited with status 1, so the tests behind it are not run; leave it out with --run\n=== RUN   TestDB/open\nthere is no database"},
	} {
		one := campaign(t, path, Options{Seeds: 3, Pattern: c.pattern})
		err := one.Run(t.Context(), []*Binary{player(t, c.behavior)})
		if phase := status(t, one).Phase; c.behavior == "exits" && phase != "package 1 of 1: running TestDB of p" || c.err == "" && phase != "" {
			t.Errorf("%s ends in the phase %q", c.behavior, phase)
		}
		var got []string
		for _, s := range status(t, one).Tests {
			if got = append(got, s.Name); s.Seeds != 3 {
				t.Errorf("%s %q: %d seeds of %s were run", c.behavior, c.pattern, s.Seeds, s.Name)
			}
		}
		if strings.Join(got, " ") != c.want || fmt.Sprint(err) != cmp.Or(c.err, "<nil>") {
			t.Errorf("%s %q: the tests are %q (%v), want %s (%s)", c.behavior, c.pattern, got, err, c.want, c.err)
		}
		if err := one.File.Close(); err != nil {
			t.Fatal(err)
		}
	}
}

// A test that fails before it has seeds is an error, and one whose programs cannot run is a warning.
// The other tests still run.
func TestCampaignReportsTestsWithoutSeeds(t *testing.T) {
	t.Parallel()
	c, h := campaign(t, filepath.Join(t.TempDir(), "f.db"), Options{Seeds: 3}), &heard{}
	c.Say = h.say
	if err := c.Run(t.Context(), []*Binary{player(t, "not all run")}); err != nil {
		t.Fatal(err)
	}
	got := ""
	for _, s := range status(t, c).Tests {
		got += fmt.Sprintf("%s, %d seeds: %v\n", s.Name, s.Seeds, s.Broken)
	}
	const want = "TestA, 3 seeds: <nil>\n" +
		"TestDB/open, 0 seeds: TestDB/open of p fails, but not in a seed; fix it, or leave it out with --run\nthere is no database\nFAIL\n"
	if got != want {
		t.Errorf("the tests are\n%swant\n%s", got, want)
	}
	if want := "TestHTTP of p is skipped, because its programs cannot run here; go test -v says why\n"; h.text != want {
		t.Errorf("the warnings are %q, want %q", h.text, want)
	}
}

// A test that does not come to its first seed ends the campaign.
func TestCampaignEndsHangs(t *testing.T) {
	t.Parallel()
	err := realtime.Stretch(time.Second, func(limit time.Duration) error {
		c := campaign(t, filepath.Join(t.TempDir(), "f.db"), Options{Seeds: 3, FirstSeed: limit})
		err := c.Run(t.Context(), []*Binary{player(t, "hangs at first")})
		want := fmt.Sprintf("TestDB of p has not ended with its first seed after %v, so the tests behind it are not run; leave it out with --run", limit)
		if fmt.Sprint(err) != want {
			return fmt.Errorf("got the error %w, want %s", err, want)
		}
		return nil
	})
	if err != nil {
		t.Error(err)
	}
}

// A finding is told once. In a version that does not have it, it is gone.
func TestCampaignFinds(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "f.db")
	for _, step := range []struct {
		behavior, want, says string
	}{
		{"rare", "new panic: kv.go:7", ""},
		{"rare", "", ""},
		{"dies when it replays", "", "finding 1 cannot be checked in this version: the test process exited with status 3 before it had a result, twice\n"},
		{"rare", "", ""},
		{"slow", "", ""},
		{"rare", "regressed panic: kv.go:7", ""}, // its seeds are counted already, but the finding is checked
		{"rare, elsewhere", "", ""},              // its old seed and schedule pass, but it was never gone
	} {
		c, h := campaign(t, path, Options{Seeds: 100}), &heard{}
		c.Say = h.say
		told := ""
		c.News = func(f findings.Finding) { told += string(f.State) + " " + f.String() }
		if err := c.Run(t.Context(), []*Binary{player(t, step.behavior)}); err != nil {
			t.Fatal(err)
		}
		if told != step.want {
			t.Errorf("%s tells %q, want %q", step.behavior, told, step.want)
		}
		if h.text != step.says {
			t.Errorf("%s says %q, want %q", step.behavior, h.text, step.says)
		}
		if err := c.File.EndSweep([]int64{1}); err != nil {
			t.Fatal(err)
		}
		if err := c.File.Close(); err != nil {
			t.Fatal(err)
		}
	}
}

// A campaign that starts in the middle of the list still checks determinism. Its finding stays, although
// the seed passes when it runs once.
func TestCampaignChecksDeterminism(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "f.db")
	for _, step := range []struct {
		code  string
		seeds int64
		want  string
	}{{"a", 5, ""}, {"a", 10, "new ×1 \n"}, {"b", 5, "new ×1 \n"}} {
		c, b := campaign(t, path, Options{Seeds: step.seeds}), player(t, "nondeterministic")
		b.Code = step.code
		if err := c.Run(t.Context(), []*Binary{b}); err != nil {
			t.Fatal(err)
		}
		if got := found(t, c); got != step.want {
			t.Errorf("after %d seeds of version %s the findings are %q, want %q", step.seeds, step.code, got, step.want)
		}
		if f, err := c.File.Finding(1); err == nil && (len(f.Schedule) == 0 || !strings.HasPrefix(ReplayCommand(f), checkDeterminism+"=1 ")) {
			t.Errorf("the finding has the schedule %q and the command %s", f.Schedule, ReplayCommand(f))
		}
		if err := c.File.Close(); err != nil {
			t.Fatal(err)
		}
	}
}

// If a sweep is interrupted before it has shrunk a finding, the next one does it. It tries only once.
func TestNextCampaignShrinks(t *testing.T) {
	t.Parallel()
	c, b := campaign(t, filepath.Join(t.TempDir(), "f.db"), Options{Seeds: 60}), player(t, "rare")
	one := findings.Test{Package: "p", Name: "TestA", Code: b.Code}
	if err := c.File.AddTest(&one); err != nil {
		t.Fatal(err)
	}
	_, err := c.File.Save(one, findings.Result{Part: findings.Part{After: 60}, Failures: []findings.Failure{
		{Signature: findings.Signature{Kind: "panic", Check: "panic", Site: "kv.go:7"}, Seed: "0x32", Seeds: 1},
		{Signature: findings.Signature{Kind: "timeout", Check: "timeout"}, Seed: "0x7", Seeds: 1}, // it leaves no schedule
	}})
	if err := errors.Join(err, c.File.EndSweep([]int64{1, 2}), c.Run(t.Context(), []*Binary{b})); err != nil {
		t.Fatal(err)
	}
	if f, err := c.File.Finding(1); err != nil || f.State != findings.Known || len(f.Schedule) == 0 {
		t.Errorf("the finding is %s, with the schedule %q (%v)", f.State, f.Schedule, err)
	}
	if left, err := c.File.Unshrunk(one); err != nil || len(left) > 0 {
		t.Errorf("the next sweep would shrink %v (%v)", left, err)
	}
	if err := os.RemoveAll(c.Artifacts); err != nil {
		t.Fatal(err)
	}
	if left, err := c.File.Unshrunk(one); err != nil || len(left) != 1 || left[0].ID != 1 {
		t.Errorf("without the artifacts, the next sweep would shrink %v (%v)", left, err)
	}
}

// Findings of one seed, in two versions of the code, have an artifact each.
func TestArtifactsOfFindings(t *testing.T) {
	t.Parallel()
	path, root := filepath.Join(t.TempDir(), "f.db"), t.TempDir()
	for _, behavior := range []string{"rare", "rare, too"} {
		c := campaign(t, path, Options{Seeds: 60})
		c.Artifacts = root
		if err := c.Run(t.Context(), []*Binary{player(t, behavior)}); err != nil {
			t.Fatal(err)
		}
		if err := c.File.Close(); err != nil {
			t.Fatal(err)
		}
	}
	file, err := findings.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = file.Close() }()
	list, err := file.Findings()
	if err != nil || len(list) != 2 {
		t.Fatalf("the findings are %v (%v)", list, err)
	}
	for _, f := range list {
		if text, err := os.ReadFile(filepath.Join(f.Artifact, artifact.ScheduleFile)); err != nil || !strings.Contains(string(text), f.Site) {
			t.Errorf("the artifact of %v is %s, with the schedule %s (%v)", f, f.Artifact, text, err)
		}
	}
}

// With a limit of time, changed code goes on with seeds that no version has run.
func TestCampaignRunsFreshSeeds(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "f.db")
	for _, step := range []struct {
		code  string
		o     Options
		first int64
	}{{"a", Options{Seeds: 20}, 0}, {"b", Options{For: time.Hour}, 20}, {"c", Options{Seeds: 10}, 0}} {
		c, b := campaign(t, path, step.o), player(t, "slow")
		b.Code, c.Processes = step.code, 1
		runSome(t, c, b)
		done, err := c.File.Done(status(t, c).Tests[0].Test)
		if err != nil || len(done) == 0 || done[0].First != step.first {
			t.Errorf("version %s has run the seeds %v, want them from %d on (%v)", step.code, done, step.first, err)
		}
		if err := c.File.Close(); err != nil {
			t.Fatal(err)
		}
	}
}

// That a test cannot be run is still known after another part of it was.
func TestBrokenTestStaysBroken(t *testing.T) {
	c, one := &Campaign{}, &target{}
	for _, o := range []outcome{{Error: "it does not run"}, {}} {
		if _, err := c.save(one, o); err != nil || one.broken == nil {
			t.Errorf("after %+v the test is broken by %v (%v)", o, one.broken, err)
		}
	}
}

// Virtual time adds up beyond the range of a time.Duration: in a part, a campaign and the file.
func TestCenturiesOfVirtualTime(t *testing.T) {
	t.Parallel()
	c := campaign(t, filepath.Join(t.TempDir(), "f.db"), Options{Seeds: 40})
	if err := c.Run(t.Context(), []*Binary{player(t, "passes")}); err != nil {
		t.Fatal(err)
	}
	if s, want := status(t, c), 40*seedTime.Hours(); s.Virtual.Hours() != want || s.Tests[0].Virtual.Hours() != want {
		t.Errorf("the campaign has %v hours and the file %v, want %v", s.Virtual.Hours(), s.Tests[0].Virtual.Hours(), want)
	}
}

func TestGaps(t *testing.T) {
	parts := []findings.Part{{First: 0, After: 5}, {First: 8, After: 10}}
	for _, c := range []struct{ from, length, limit, first, after int64 }{
		{0, 10, 0, 5, 8}, {0, 2, 0, 5, 7}, {0, 10, 6, 5, 6}, {0, 10, 5, 5, 5}, {7, 10, 0, 7, 8}, {9, 10, 0, 10, 20}, {12, 10, 0, 12, 22}, {maxList, 10, 0, maxList, maxList},
	} {
		if got := firstGap(parts, c.from, c.length, c.limit); got != (findings.Part{First: c.first, After: c.after}) {
			t.Errorf("the first gap is %v, want %d to %d", got, c.first, c.after)
		}
	}
	if got := with(parts, findings.Part{First: 5, After: 8}); !slices.Equal(got, []findings.Part{{First: 0, After: 10}}) {
		t.Errorf("with the gap: %v", got)
	}
	if got := without([]findings.Part{{First: 0, After: 10}}, findings.Part{First: 4, After: 10}); !slices.Equal(got, []findings.Part{{First: 0, After: 4}}) {
		t.Errorf("without the end: %v", got)
	}
}

func TestChance(t *testing.T) {
	s := Status{Tests: []TestStatus{{Totals: findings.Totals{Seeds: 10_000, Once: 1, Quiet: 3000}}}}
	if estimate, bound := s.Chance(1000); estimate < 0.094 || estimate > 0.096 || bound < 0.63 || bound > 0.64 {
		t.Errorf("the chance is %.3f, at most %.3f; want about 0.095 and 0.632", estimate, bound)
	}
	with := Status{Tests: append([]TestStatus{{Broken: errors.New("it does not run")}}, s.Tests...)}
	if estimate, bound := with.Chance(1000); estimate < 0.094 || bound > 0.64 {
		t.Errorf("with a broken test the chance is %.3f, at most %.3f", estimate, bound)
	}
	s.Tests[0].Totals = findings.Totals{}
	if estimate, bound := s.Chance(1000); estimate != 0 || bound != 1 {
		t.Errorf("before the first seed the chance is %v, at most %v", estimate, bound)
	}
	if estimate, bound := (Status{}).Chance(1000); estimate != 0 || bound != 1 {
		t.Errorf("before the first test is found the chance is %v, at most %v", estimate, bound)
	}
}
