package driver

import (
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/migrate"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/release"
	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/internal/runner/gotest"
	"github.com/hmdsefi/faultline/internal/runner/pins"
	"github.com/hmdsefi/faultline/internal/runner/postmortem"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/search"
)

// replayCommand returns the shell command that replays a job, with some further variables.
func (c *State) replayCommand(j job, further ...string) string {
	if j.resume != nil {
		return j.resume.Command
	}
	if j.command != "" {
		return j.command
	}
	if j.needsArtifact() && c.Reporter.Artifacts == "off" {
		return "none (only an artifact can hold the schedule of this run, and artifacts are turned off)"
	}
	return c.Test.Command(append(c.replaySettings(j), further...)...)
}

// needsArtifact reports whether only the artifact of a job has its schedule.
func (j job) needsArtifact() bool { return j.nearPin && j.replay != nil }

// replaySettings returns the variables that select the run of a job.
func (c *State) replaySettings(j job) []string {
	switch {
	case filepath.Base(j.source) == ReproFile:
		return nil
	case j.needsArtifact():
		return []string{env.Prefix + "SCHEDULE=" + c.Reporter.File(j.replay.Seed, j.variant(), artifact.ScheduleFile)}
	case j.search:
		return c.searchSettings(j)
	case j.source == "" || j.replay == nil:
		return c.seedSettings(j)
	}
	from, err := filepath.Abs(j.source)
	if err != nil {
		from = j.source
	}
	if c.Env.Replay != "" {
		return []string{env.Prefix + "REPLAY=" + from}
	}
	return []string{env.Prefix + "SCHEDULE=" + from}
}

// seedSettings returns the variables that repeat the seed of a job. The limit on stalls changes what a seed means.
func (c *State) seedSettings(j job) []string {
	settings := []string{env.Prefix + "SEED=" + j.run.String()}
	if j.search {
		settings[0] = fmt.Sprint(env.Prefix, "SEED=", search.EnumerationSeed)
	}
	if c.Env.MaxDelay != 0 {
		settings = append(settings, fmt.Sprintf("%sMAX_DELAY=%v", env.Prefix, max(c.Env.MaxDelay, 0)))
	}
	return settings
}

// searchSettings returns the variables that repeat the enumeration up to the failing schedule of a job.
func (c *State) searchSettings(j job) []string {
	settings := c.seedSettings(j)
	if c.Env.Preemptions != nil {
		settings = append(settings, fmt.Sprintf("%sPREEMPTIONS=%d", env.Prefix, *c.Env.Preemptions))
	}
	if c.Env.Budget > search.TestBudget {
		settings = append(settings, fmt.Sprintf("%sBUDGET=%v", env.Prefix, c.Env.Budget))
	}
	if c.Env.BaseSeed != 0 || c.Env.Explore {
		settings = append(settings, env.Prefix+"BASE_SEED="+env.FormatSeed(c.search.Plan.BaseSeed()))
	}
	return settings
}

// planSchedule makes the job that replays a schedule file. It skips the test if the schedule belongs
// to another one.
func (p *planner) planSchedule(path string) (jobs, error) {
	schedule, err := pins.LoadSchedule(path)
	if err != nil {
		if info, wrong := os.Stat(path); wrong != nil || !info.Mode().IsRegular() {
			err = fmt.Errorf("%w; name a schedule.json, such as an artifact has", err)
		}
		return jobs{}, fmt.Errorf("faultline: %sSCHEDULE: %w", env.Prefix, err)
	}
	// A file that is named by hand may have been edited, so a shrunk one without checksums of its
	// targets is checked like a whole one.
	strict := *schedule
	strict.Shrunk = false
	if err := strict.Validate(); err != nil {
		return jobs{}, fmt.Errorf("faultline: %sSCHEDULE: %s: %w", env.Prefix, path, err)
	}
	if schedule.Test != "" && schedule.Test != p.Test.Name {
		p.skipOtherTest(schedule.Test, fmt.Sprintf("%s is a schedule file of %s", path, schedule.Test))
	}
	return jobs{first: []job{scheduleJob("schedule", schedule, path)}}, nil
}

// planReplay makes the job that replays an artifact directory, and warns about everything that has
// changed since the artifact was made.
func (p *planner) planReplay(dir string) (jobs, error) {
	a, err := artifact.Read(dir)
	if err != nil {
		return jobs{}, fmt.Errorf("faultline: %sREPLAY: %w", env.Prefix, err)
	}
	r := a.Report
	if r.Test != p.Test.Name {
		p.skipOtherTest(r.Test, fmt.Sprintf("%s is an artifact of %s", dir, r.Test))
	}
	p.warnIfChanged("the version of faultline", r.Faultline, release.Version)
	p.warnIfChanged("the version of Go", minorOf(r.Go), minorOf(runtime.Version()))
	if protocol.Debugging == nil { // a binary for the debugger always differs
		p.warnIfChanged("the test binary", short(r.Binary), short(gotest.BinaryHash()))
	}
	p.warnIfChanged("the package", r.Package, p.Test.Package)
	now := map[string]string{}
	for _, setting := range p.Options.Settings {
		now[setting.Name] = setting.Value
	}
	for _, setting := range r.Options {
		if is, known := now[setting.Name]; known { // the rest is what the setup says of itself
			p.warnIfChanged("Options."+setting.Name, setting.Value, is)
		}
	}
	j := job{name: "replay=" + r.Seed.String(), run: r.Named(), source: dir, recorded: r.Options}
	if a.Schedule != nil {
		if err := a.Schedule.Validate(); err != nil {
			return jobs{}, fmt.Errorf("faultline: %sREPLAY: %s: %w", env.Prefix, filepath.Join(dir, artifact.ScheduleFile), err)
		}
		j.replay, j.expect = a.Schedule, a.Schedule.Expect
	}
	return jobs{first: []job{j}}, nil
}

// skipOtherTest skips a test that a replay is not for. If this process does not run the
// other test, or was asked for this one only, nothing is replayed, and that must not look
// like a success. Whether the function has a subtest of that name is known only at its end.
func (p *planner) skipOtherTest(other, what string) {
	if why := p.Test.WhyNotRun(other); why != "" {
		p.T.Fatalf("faultline: nothing was replayed: %s, and %s; if the test has a new name, set \"test\" in its schedule.json to that, and replay that file", what, why)
	}
	if f := flag.Lookup("test.run"); f != nil && f.Value.String() == p.Test.Pattern() {
		p.T.Fatalf("faultline: nothing was replayed: %s, not of %s", what, p.Test.Name)
	}
	if filepath.Base(p.Env.Schedule) != ReproFile { // Reproduce sees by itself whether it is replayed
		p.function.SkippedFor(other, what)
	}
	p.T.Skip("faultline: " + what)
}

// compareVersions warns if a real server of a replay has another version than it had in the artifact.
func (c *State) compareVersions(j job, x *run.Result) {
	if x.System == nil {
		return
	}
	for _, is := range x.System.Evidence.Versions {
		if i := slices.IndexFunc(j.recorded, func(was artifact.Setting) bool { return was.Name == is.Name }); i >= 0 {
			c.warnIfChanged("the version of "+is.Name, j.recorded[i].Value, is.Value)
		}
	}
}

func (c *State) warnIfChanged(what, was, is string) {
	if was != is {
		c.T.Logf("faultline: warning: %s has changed since the artifact was made: it was %s and is %s; the run may differ", what, was, is)
	}
}

// short returns the part of a hash that people compare.
func short(hash string) string { return hash[:min(len(hash), 12)] }

// minorOf cuts a Go version such as go1.26.8 or go1.28rc1 to its minor version.
func minorOf(version string) string {
	parts := strings.SplitN(version, ".", 3)
	if len(parts) < 2 {
		return version
	}
	minor, _, _ := strings.Cut(parts[1], "rc")
	return parts[0] + "." + minor
}

// ReproFile is the schedule of a test that has it in its source. Such a test
// replays itself.
const ReproFile = "reproduce.json"

// RanSuffix ends the name of the file beside it that says that it was run.
const RanSuffix = ".ran"

// noteReproduced tells Reproduce that its schedule was run.
func noteReproduced(t *testing.T, schedule string) {
	t.Helper()
	if filepath.Base(schedule) != ReproFile {
		return
	}
	if err := os.WriteFile(schedule+RanSuffix, nil, 0o600); err != nil {
		t.Errorf("faultline: cannot record that the schedule was run: %v", err)
	}
}

// planShrink makes the job that resumes shrinking an artifact. The test runs nothing else.
func (p *planner) planShrink(dir string) (jobs, error) {
	a, err := artifact.Read(dir)
	if err != nil {
		return jobs{}, fmt.Errorf("faultline: %sSHRINK_DIR: %w", env.Prefix, err)
	}
	r := a.Report
	if r.Test != p.Test.Name {
		p.skipOtherTest(r.Test, fmt.Sprintf("%s is an artifact of %s", dir, r.Test))
	}
	if a.Schedule == nil || r.Failure == nil {
		return jobs{}, fmt.Errorf("faultline: %sSHRINK_DIR: %s has no failure with a schedule file, so there is nothing to shrink", env.Prefix, dir)
	}
	if dir, err = filepath.Abs(dir); err != nil {
		return jobs{}, err
	}
	root := filepath.Dir(filepath.Dir(filepath.Dir(dir)))
	if key := (artifact.Key{Package: r.Package, Test: r.Test, Seed: uint64(r.Seed), Variant: r.Variant}); filepath.Join(root, key.Dir()) != dir {
		return jobs{}, fmt.Errorf("faultline: %sSHRINK_DIR: %s is not where its test leaves it; move it to <any directory>/%s", env.Prefix, dir, key.Dir())
	}
	p.Reporter.Artifacts = root
	key := finding.Key{Kind: r.Failure.Kind, Check: r.Failure.Check}
	key.Site = migrate.Site(key.Kind, strings.TrimPrefix(r.Signature, key.Signature()))
	j := job{name: "shrink=" + r.Seed.String(), run: artifact.RunOf(a.Schedule), replay: a.Schedule, source: dir, expect: a.Schedule.Expect,
		resume: &postmortem.Resumed{Dir: dir, Variant: r.Variant, Key: key, Command: r.Replay.Command, Why: r.Why}}
	if len(r.Fates) > 0 {
		j.resume.Fate = &r.Fates[0]
	}
	if slices.ContainsFunc(r.Files, func(f artifact.File) bool { return f.Name == artifact.MinimalFile }) {
		j.resume.Small, err = pins.LoadSchedule(filepath.Join(dir, artifact.MinimalFile))
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return jobs{}, fmt.Errorf("faultline: %sSHRINK_DIR: %w", env.Prefix, err)
		}
	}
	return jobs{first: []job{j}}, nil
}
