package report

import (
	"cmp"
	"encoding/hex"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/recheck"
	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/gotest"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/shrinker"
	"github.com/hmdsefi/faultline/internal/runner/source"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo/testbinary"
	"github.com/hmdsefi/faultline/timeline"
)

// Saved is the artifact directory of a run, as far as it could be written.
type Saved struct {
	Dir    string // empty if there is none
	Err    error  // why it, or a part of it, could not be written
	beside string // the failure's artifact, which is kept beside that of a pass
	small  bool   // the shrunk run is in it

	isDraft    bool // no artifact was to be written
	lacksViews bool // see Job.OmitsViews

	// These fields describe the shrunk run if there is one.
	view
	others    []view // for the further causes of a workload's failure
	exchanges []artifact.Exchange
	shrunk    *artifact.Report // nil if there is no shrunk run
	reduction string
}

// OrPrevious returns the artifact that is there after a second attempt to write it: the first one,
// if the disk was full.
func (a *Saved) OrPrevious(first *Saved) *Saved {
	if a.Dir == "" && a.Err != nil {
		a.Dir = first.Dir
	}
	return a
}

// missingParts says which parts of an artifact could not be written.
func (a *Saved) missingParts(small *shrinker.Result) string {
	switch {
	case a.Err == nil && a.lacksViews:
		return fmt.Sprintf("          the run is long, so its views are drawn on demand: faultline render %s\n", human.ShellQuote(a.Dir))
	case a.Err == nil:
		return ""
	}
	what := artifact.PageFile
	if small != nil && !a.small {
		what = "the shrunk run"
	}
	first, rest, _ := strings.Cut(a.Err.Error(), "\n")
	if rest != "" {
		first += "; and " + human.Plural(strings.Count(rest, "\n")+1, "such error") + " more"
	}
	return fmt.Sprintf("          without %s: %s\n", what, first)
}

// LogPass logs where the artifact of a passing run is.
func (a *Saved) LogPass(t *testing.T) {
	t.Helper()
	if a.Err != nil {
		t.Errorf("faultline: cannot write the complete artifact of a passing seed: %v", a.Err)
	}
	if a.Dir != "" {
		t.Logf("faultline: artifact: %s", a.Dir)
	}
	if a.beside != "" {
		t.Logf("faultline: the artifact of its failure is kept, %s; what has changed:\n\tfaultline diff %s %s", a.beside, human.ShellQuote(a.beside), human.ShellQuote(a.Dir))
	}
}

// Save writes the artifact directory of a run. f is nil if it passed, small if it was not
// shrunk. Errors become part of the failure's text and never hide it.
func (rep *Reporter) Save(j Job, x *run.Result, f *kernel.Failure, small *shrinker.Result) *Saved {
	saved := &Saved{Err: errInternal}
	rep.Contain("writing the artifact", func() { saved = rep.save(j, x, f, small) })
	return saved
}

var errInternal = errors.New("an internal error, see below")

func (rep *Reporter) save(j Job, x *run.Result, f *kernel.Failure, small *shrinker.Result) *Saved {
	story := j.storyOptions(j.Passing)
	if small != nil {
		for i := range small.After.Faults {
			story.Kept = append(story.Kept, small.After.Faults[i].ID)
		}
	}
	a := rep.newArtifact(j, x, f)
	if small == nil || x.End.Events <= longestToldTwice {
		rep.tell(a, j, story)
	}
	left, told := &Saved{lacksViews: j.OmitsViews}, x
	var b *artifact.Artifact
	if small != nil {
		told = small.Run
		other := j
		other.Run = artifact.RunOf(small.After)
		other.Variant = artifact.ShrunkVariant
		story = j.storyOptions(small.Passing)
		story.Decisions = small.Decisions(maxDecisions)
		b = rep.newArtifact(other, small.Run, small.Run.Failure)
		rep.tell(b, other, story)
		a.Report.Why, b.Report.Why = small.Why, small.Why
		a.Report.Shrunk = shrunkReport(small, b.Report)
	}
	left.exchanges = exchangesOf(told)
	if b != nil {
		left.shrunk, left.reduction = b.Report, small.Reduction()
	}
	tellings := rep.tellings(cmp.Or(b, a), j, told, story)
	if rep.Artifacts != "off" {
		for _, t := range tellings {
			source.AddTo(t.Report)
		}
		left.Dir, left.Err = rep.write(j, a, tellings, x, small)
	}
	if errors.Is(left.Err, artifact.ErrKept) { // a pass beside the failure
		left.beside = filepath.Join(rep.root(), keyOf(a.Report).Dir())
		a.Report.Variant = strings.TrimPrefix(a.Report.Variant+"-pass", "-")
		left.Dir, left.Err = rep.write(j, a, tellings, x, small)
	}
	left.view = tellings[0].viewIn(left.Dir)
	for _, t := range tellings[1:] {
		left.others = append(left.others, t.viewIn(left.Dir))
	}
	left.others = append(left.others, j.removedViews(x, small)...)
	left.small = left.Dir != "" && small != nil
	return left
}

// Writable returns an error if artifacts cannot be written below root, before the failures of a
// long sweep are lost. It does not try the default directory.
func Writable(root string) error {
	if root == "" || root == "off" {
		return nil
	}
	err := os.MkdirAll(root, 0o777)
	if err == nil {
		var f *os.File
		if f, err = os.CreateTemp(root, ".try-*"); err == nil {
			err = errors.Join(f.Close(), os.Remove(f.Name()))
		}
	}
	if err != nil {
		return fmt.Errorf("faultline: artifacts cannot be written below %s (%sARTIFACTS or Options.Artifacts): %w; name a directory that is writable, or off", root, env.Prefix, err)
	}
	return nil
}

// keyOf returns the key that determines the artifact's directory.
func keyOf(r *artifact.Report) artifact.Key {
	return artifact.Key{Package: r.Package, Test: r.Test, Seed: uint64(r.Seed), Variant: r.Variant}
}

// maxDecisions is how many random decisions the story of a shrunk run has.
const maxDecisions = 8

// longestToldTwice is up to how many events a run gets a story beside that of its shrunk run. A view tells the story
// of a longer run when somebody asks for it.
const longestToldTwice = 50_000

// newArtifact returns the artifact of a run, in memory and without its story.
func (rep *Reporter) newArtifact(j Job, x *run.Result, f *kernel.Failure) *artifact.Artifact {
	a := artifact.InMemory(rep.report(j, x, f), nil, nil, nil)
	if x.System != nil {
		s := x.System.Schedule()
		s.Test, s.Package, s.Expect = rep.Test.Name, rep.Test.Package, Expectation(x, f)
		a = artifact.InMemory(a.Report, s, x.System.History.Operations(), x.System.Sim.Records())
		a.Logs = x.System.Evidence.Logs
	}
	return a
}

// tell adds the story to the report of an artifact.
func (rep *Reporter) tell(a *artifact.Artifact, j Job, story timeline.StoryOptions) {
	rep.Contain("writing the story", func() {
		steps := timeline.StorySteps(a, story)
		if j.Heading != nil && j.Heading.Replaces != "" && a.Report.Failure != nil {
			steps[len(steps)-1].Text = artifact.Visible(j.Heading.Title) // the last step is the verdict
		}
		a.Report.Steps, a.Report.Story = steps, timeline.StoryLines(steps)
	})
}

// write makes the directory of run x with its artifact a. If the run was shrunk, the tellings are
// those of the shrunk run; the views show that one, because it is smaller. All other views
// can be made later, by faultline render. The error of a directory that was made is about views
// that it lacks.
func (rep *Reporter) write(j Job, a *artifact.Artifact, tellings []*telling, x *run.Result, small *shrinker.Result) (string, error) {
	key := keyOf(a.Report)
	w, err := artifact.Create(rep.root(), key)
	if err != nil {
		return "", err
	}
	defer w.Abort()      // after a panic
	if x.System != nil { // the writer keeps the first error for Commit
		_ = w.Schedule(a.Schedule)
		_ = w.Trace(x.System.Sim.Records())
		_ = w.History(x.System.History.All())
	}
	writeState(w, x, wholeState)
	if a.Report.Failure != nil {
		rep.Contain("recording the program", func() { rep.writeEvidence(w, j, x) })
	}
	if small != nil {
		b := tellings[0]
		for _, t := range tellings {
			t.Report.Replay.Command = rep.Test.Command(env.Prefix + "SCHEDULE=" + filepath.Join(rep.root(), key.Dir(), artifact.MinimalFile))
		}
		_ = w.Minimal(b.Schedule)
		_ = w.MinimalRun(b.Report, small.Run.System.Sim.Records(), small.Run.System.History.All())
		writeState(w, small.Run, minimalState)
		x = small.Run
	}
	if small != nil && small.Cache != nil {
		_ = w.File(artifact.ShrinkFile, small.Cache.Lines.Bytes())
	}
	var links []string
	if rep.HasIndex {
		links = append(links, "../"+artifact.IndexFile)
	}
	for _, t := range tellings {
		rep.Contain("writing the files of the check", func() { t.writeCheckFiles(w, !j.OmitsViews) })
	}
	_ = w.Report(a.Report)
	// The views come last, so that only they are lost when the disk is full.
	var lacks error
	if !j.OmitsViews {
		lacks = errInternal
		rep.Contain("drawing the views", func() { lacks = writeViews(w, tellings, links) })
	}
	dir, err := w.Commit()
	switch {
	case errors.Is(err, artifact.ErrKept) && x.Failure != nil: // the same one, with its shrunk schedule
		return filepath.Join(rep.root(), key.Dir()), nil
	case err != nil:
		return "", err
	}
	return dir, lacks
}

// writeEvidence adds what faultline recheck needs to call the failure of a run fixed.
func (rep *Reporter) writeEvidence(w *artifact.Writer, j Job, x *run.Result) {
	if rep.RecheckEvidence == nil {
		return
	}
	if data := rep.RecheckEvidence(j, x); data != nil {
		_ = w.File(recheck.EvidenceFile, data) // the writer keeps the error
	}
}

// shrunkReport summarizes the shrunk run, whose report is r, for the report of the whole run.
func shrunkReport(s *shrinker.Result, r *artifact.Report) *artifact.Shrunk {
	out := &artifact.Shrunk{Story: r.Story, Time: r.Failure.Time, Event: r.Failure.Event, Node: r.Failure.Node}
	events, left := s.Events(MaxShown)
	if left > 0 {
		events = append(events, fmt.Sprintf("%d more in %s", left, artifact.MinimalFile))
	}
	out.Takes = append([]string{s.Reduction()}, events...)
	if len(s.Others) > 0 {
		out.Takes = append(out.Takes, "other failures met while shrinking: "+strings.Join(s.OtherChecks(), ", "))
	}
	return out
}

// writeViews adds the timeline as text and as a page, and the story as a sequence diagram. The error says why one is missing.
func writeViews(w *artifact.Writer, tellings []*telling, links []string) error {
	a := tellings[0].Artifact
	write := func(name string, data []byte, err error) error {
		if err != nil {
			return err
		}
		return w.View(name, data)
	}
	events, err := timeline.Text(a, timeline.Options{})
	if err = write(artifact.TimelineFile, events, err); err != nil {
		return err
	}
	picture, err := timeline.SpaceTime(a, 0)
	if err = write(artifact.SpaceFile, picture, err); err != nil {
		return err
	}
	text, err := timeline.Mermaid(a, 0)
	if err = write(artifact.CausesFile, text, err); err != nil {
		return err
	}
	for _, t := range tellings {
		if err := t.writePage(w, links, tellings); err != nil {
			return err
		}
	}
	return nil
}

// report fills in report.json.
func (rep *Reporter) report(j Job, x *run.Result, f *kernel.Failure) *artifact.Report {
	r := &artifact.Report{
		Result: artifact.Passed, Faultline: rep.Version, Go: runtime.Version(), Binary: gotest.BinaryHash(),
		Test: rep.Test.Name, Package: rep.Test.Package, Seed: artifact.Hex64(j.Run.Seed), Variant: j.Variant,
		Replay:  artifact.Replay{Command: j.ReplayCommand, Invocation: rep.Test.Recorded()},
		Options: slices.Clone(rep.Options),
		Host:    artifact.Host{Arch: runtime.GOARCH, Variables: testbinary.VariablesRead()},
	}
	if j.Run.Guided() != "" {
		r.Guided = &j.Run
	}
	if f != nil {
		r.Result = artifact.Failed
		r.Failure = reported(f)
		r.Failure.Detail = j.PinMismatch
		r.Signature = failure.Signature(f)
	}
	for _, s := range rep.Env {
		name, value, _ := strings.Cut(s, "=")
		r.Env = append(r.Env, artifact.Setting{Name: name, Value: value})
	}
	if x.System != nil {
		fillReport(r, x)
		for _, fate := range j.fatesOf(x) {
			r.Fates = append(r.Fates, fate.Summary)
		}
	}
	return r
}

// reported converts a failure for a report; nil stays nil.
func reported(f *kernel.Failure) *artifact.Failure {
	if f == nil {
		return nil
	}
	return &artifact.Failure{Kind: f.Kind, Check: f.Check, Message: f.Message,
		Time: artifact.Duration(f.Time), Event: f.Event, Node: f.Node, Stack: failure.TrimInternalFrames(f.Stack)}
}

// fillReport adds the statistics of the run.
func fillReport(r *artifact.Report, x *run.Result) {
	w := x.System
	r.TraceHash = hex.EncodeToString(x.End.Hash[:])
	r.Run = artifact.RunStats{Time: artifact.Duration(x.End.Time), Events: x.End.Events,
		Records: w.Sim.RecordCount(), TraceCut: w.Sim.TraceCut(), Nodes: len(w.Sim.Nodes())}
	r.Groups = w.Evidence.Groups
	for _, t := range w.Injector.Tally() {
		r.Faults = append(r.Faults, artifact.FaultStat{Kind: string(t.Kind), Planned: t.Planned,
			Fired: t.Fired, Inert: t.Inert, NoTarget: t.NoTarget, Skipped: t.Skipped})
	}
	for _, d := range w.Tally.Intensities {
		r.Intensities = append(r.Intensities, artifact.Setting{Name: d.Rule, Value: strconv.FormatInt(d.Percent, 10) + "%"})
	}
	r.Options = append(r.Options, w.Evidence.Versions...)
	for _, text := range w.Evidence.Descriptions {
		r.Options = append(r.Options, artifact.Setting{Name: "Setup", Value: text})
	}
	if w.History.Len() > 0 {
		r.History = artifact.CountOperations(w.History.Counts())
	}
	for _, v := range w.Sim.InvariantStats() {
		r.Invariants = append(r.Invariants, artifact.CheckStat{Name: v.Name, Runs: v.Runs, Cost: artifact.Duration(v.Cost)})
	}
	for _, p := range w.Tally.Coverage.Properties {
		r.Coverage = append(r.Coverage, artifact.Property{Name: p.Name, Seen: p.Seen})
	}
}

// Expectation returns the failure that a schedule leads to. It has no hash if the recording does
// not reach the failure, because the run hangs or needs too many events.
func Expectation(x *run.Result, f *kernel.Failure) *fault.Expect {
	if f == nil {
		return nil
	}
	e := &fault.Expect{Kind: f.Kind, Check: f.Check, Site: failure.Site(f), Time: f.Time.Sub(0), Event: f.Event}
	if x.Failure != nil {
		e.Hash = hex.EncodeToString(x.End.Hash[:])
	}
	return e
}

// Story returns what happened in a recorded run, as in report.txt.
func Story(seed uint64, x *run.Result) []string { return timeline.Story(inMemory(seed, x)) }

// inMemory returns as much of the artifact of a recorded run as a story needs.
func inMemory(seed uint64, x *run.Result) *artifact.Artifact {
	r := &artifact.Report{Seed: artifact.Hex64(seed), Failure: reported(x.Failure)}
	fillReport(r, x)
	a := artifact.InMemory(r, x.System.Schedule(), x.System.History.Operations(), x.System.Sim.Records())
	a.Logs = x.System.Evidence.Logs
	return a
}
