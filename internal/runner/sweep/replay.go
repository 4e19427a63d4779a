package sweep

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/release"
	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/internal/runner/gotest"
	"github.com/hmdsefi/faultline/internal/runner/pins"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/search"
)

// replayCommand returns the shell command that replays a job.
func (s *Sweep) replayCommand(j job) string {
	if j.resume != nil {
		return j.resume.command
	}
	if filepath.Base(j.source) == ReproFile {
		return s.test.Command()
	}
	if j.nearPin { // only its artifact has the schedule
		return s.test.Command(env.Prefix + "SCHEDULE=" + s.reporter.File(j.replay.Seed, j.variant(), artifact.ScheduleFile))
	}
	if j.search {
		return s.test.Command(s.searchSettings(j)...)
	}
	if j.source == "" || j.replay == nil {
		return s.test.Command(s.seedSettings(j)...)
	}
	from, err := filepath.Abs(j.source)
	if err != nil {
		from = j.source
	}
	if s.env.Replay != "" {
		return s.test.Command(env.Prefix + "REPLAY=" + from)
	}
	return s.test.Command(env.Prefix + "SCHEDULE=" + from)
}

// seedSettings returns the variables that repeat the seed of a job. The limit on stalls changes what a seed means.
func (s *Sweep) seedSettings(j job) []string {
	settings := []string{env.Prefix + "SEED=" + j.run.String()}
	if j.search {
		settings[0] = fmt.Sprint(env.Prefix, "SEED=", search.EnumerationSeed)
	}
	if s.env.MaxDelay != 0 {
		settings = append(settings, fmt.Sprintf("%sMAX_DELAY=%v", env.Prefix, max(s.env.MaxDelay, 0)))
	}
	return settings
}

// searchSettings returns the variables that repeat the enumeration up to the failing schedule of a job.
func (s *Sweep) searchSettings(j job) []string {
	settings := s.seedSettings(j)
	if s.env.Preemptions != nil {
		settings = append(settings, fmt.Sprintf("%sPREEMPTIONS=%d", env.Prefix, *s.env.Preemptions))
	}
	if s.env.Budget > search.TestBudget {
		settings = append(settings, fmt.Sprintf("%sBUDGET=%v", env.Prefix, s.env.Budget))
	}
	if s.env.BaseSeed != 0 || s.env.Explore {
		settings = append(settings, env.Prefix+"BASE_SEED="+env.FormatSeed(s.opt.Ordinary.baseSeed))
	}
	return settings
}

// planSchedule makes the job that replays a schedule file. It skips the test if the schedule belongs
// to another one.
func (s *Sweep) planSchedule(path string) (jobs, error) {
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
	if schedule.Test != "" && schedule.Test != s.test.Name {
		s.skipOtherTest(schedule.Test, fmt.Sprintf("%s is a schedule file of %s", path, schedule.Test))
	}
	return jobs{first: []job{scheduleJob("schedule", schedule, path)}}, nil
}

// planReplay makes the job that replays an artifact directory, and warns about everything that has
// changed since the artifact was made.
func (s *Sweep) planReplay(dir string) (jobs, error) {
	a, err := artifact.Read(dir)
	if err != nil {
		return jobs{}, fmt.Errorf("faultline: %sREPLAY: %w", env.Prefix, err)
	}
	r := a.Report
	if r.Test != s.test.Name {
		s.skipOtherTest(r.Test, fmt.Sprintf("%s is an artifact of %s", dir, r.Test))
	}
	s.warnIfChanged("the version of faultline", r.Faultline, release.Version)
	s.warnIfChanged("the version of Go", minorOf(r.Go), minorOf(runtime.Version()))
	if protocol.Debugging == nil { // a binary for the debugger always differs
		s.warnIfChanged("the test binary", short(r.Binary), short(gotest.BinaryHash()))
	}
	s.warnIfChanged("the package", r.Package, s.test.Package)
	now := map[string]string{}
	for _, setting := range s.opt.Settings {
		now[setting.Name] = setting.Value
	}
	for _, setting := range r.Options {
		if is, known := now[setting.Name]; known { // the rest is what the setup says of itself
			s.warnIfChanged("Options."+setting.Name, setting.Value, is)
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
func (s *Sweep) skipOtherTest(other, what string) {
	if why := s.test.WhyNotRun(other); why != "" {
		s.t.Fatalf("faultline: nothing was replayed: %s, and %s; if the test has a new name, set \"test\" in its schedule.json to that, and replay that file", what, why)
	}
	if f := flag.Lookup("test.run"); f != nil && f.Value.String() == s.test.Pattern() {
		s.t.Fatalf("faultline: nothing was replayed: %s, not of %s", what, s.test.Name)
	}
	if filepath.Base(s.env.Schedule) != ReproFile { // Reproduce sees by itself whether it is replayed
		s.function.SkippedFor(other, what)
	}
	s.t.Skip("faultline: " + what)
}

// compareVersions warns if a real server of a replay has another version than it had in the artifact.
func (s *Sweep) compareVersions(j job, x *run.Result) {
	if x.System == nil {
		return
	}
	for _, is := range x.System.Evidence.Versions {
		if i := slices.IndexFunc(j.recorded, func(was artifact.Setting) bool { return was.Name == is.Name }); i >= 0 {
			s.warnIfChanged("the version of "+is.Name, j.recorded[i].Value, is.Value)
		}
	}
}

func (s *Sweep) warnIfChanged(what, was, is string) {
	if was != is {
		s.t.Logf("faultline: warning: %s has changed since the artifact was made: it was %s and is %s; the run may differ", what, was, is)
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
