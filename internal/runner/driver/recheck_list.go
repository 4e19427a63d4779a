package driver

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/recheck"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/report"
	"github.com/hmdsefi/faultline/internal/runner/run"
)

// saveForRecheck writes the findings of a search beside their artifacts, and lets the summary offer
// faultline recheck. A search that passes keeps the old list, because it may have been shorter.
func (f *findings) saveForRecheck(groups [][]*sighting) {
	if f.Reporter.Artifacts == "off" || !f.Env.OwnSeeds() || f.Env.From != nil {
		return
	}
	path := filepath.Join(f.artifactsOfTest(), recheck.FileName)
	if len(groups) == 0 {
		// A wrong setup has no artifact. The first binary of faultline test always has one if it lacks the test's commands.
		hasArtifact := func(c *finding.Count) bool { return c.Key.Kind != failure.KindWrongSetup }
		if slices.ContainsFunc(f.Summary.Failures, hasArtifact) { // those artifacts stand for the findings now
			_ = os.Remove(path) // it may not exist
		}
		return
	}
	list := f.newList()
	var locations []finding.Location
	for _, group := range groups {
		list.Findings, locations = append(list.Findings, f.toRecheck(group)), append(locations, group[0].heading().Location)
	}
	list.Program = f.recordProgram(locations...)
	for _, other := range f.Summary.Failures { // such as a hang, which no replay can diagnose
		list.Findings = append(list.Findings, recheck.Finding{Title: other.Message})
	}
	f.Summary.Recheck = ""
	if list.Write(path) == nil { // the artifacts report the same error
		f.Summary.Recheck = f.recheckCommand()
	}
}

func (c *State) newList() recheck.List {
	return recheck.List{Package: c.Test.Package, Test: c.Test.Name, Invocation: recheck.Invocation(*c.Test.Recorded())}
}

// evidenceOf returns the content of [recheck.EvidenceFile] for the artifact of a failed run, or nil.
func (c *State) evidenceOf(j report.Job, x *run.Result) []byte {
	if c.policy.Recheck.Obstacle != "" {
		return nil
	}
	list := c.newList()
	if x.System == nil || !hasEvidence(x.Failure) { // without any record, it would pass for an older artifact
		list.Program, list.Findings = c.recordProgram(), []recheck.Finding{{}}
		return list.Encode()
	}
	listed := recheck.Finding{Means: c.meansOfFailure(x)}
	var location finding.Location
	if d := c.kind.Glance(x); d != nil {
		if location = d.Heading(x.Failure).Location; d.HasDetails {
			c.addCause(&listed, d.Cause)
		}
	}
	if j.Heading != nil {
		location = j.Heading.Location
	}
	listed.Place = location.At.Place
	list.Program, list.Findings = c.recordProgram(location), []recheck.Finding{listed}
	return list.Encode()
}

// addCause adds a cause to a finding, with its means.
func (c *State) addCause(to *recheck.Finding, cause finding.Cause) {
	signature := cause.Signature(c.Test.Name)
	stored, _ := finding.ParseCause(signature) // a recheck knows only what the signature has
	to.Causes, to.Means = append(to.Causes, signature), append(to.Means, c.meansOfCauses(stored)...)
}

func (c *State) artifactsOfTest() string { return filepath.Dir(c.Reporter.File(0, "", "")) }

func (c *State) recheckCommand() string {
	return "faultline recheck " + human.ShellQuote(c.artifactsOfTest())
}

// toRecheck keeps a run for each distinct member of a finding, because a wrong group has several bugs.
func (f *findings) toRecheck(group []*sighting) recheck.Finding {
	h := group[0].heading()
	listed := recheck.Finding{Damage: string(h.Damage), Place: h.Location.At.Place, Title: h.Beside().Title}
	var causes []finding.Cause
	isListed := map[string]bool{}
	for _, s := range group {
		if !s.Cause.IsOfWorkload() { // the entries of its runs have such a cause
			causes = append(causes, s.Cause)
		}
		schedules := slices.DeleteFunc([]*fault.Schedule{s.Shrunk, s.Schedule}, func(s *fault.Schedule) bool { return s == nil })
		if len(schedules) == 0 {
			continue
		}
		key := fmt.Sprint(schedules[0].Expect.Check, s.Cause.Damage, s.Cause.Trigger, s.Cause.Workload)
		keys := []string{key, key + s.Location.At.Place + s.heading().When}
		hasOwnFaults := s.HasNeededFaults != nil
		if !hasOwnFaults && (isListed[keys[1]] || isListed[key] && !s.job.isSystematic) { // a seed adds only needless faults
			continue
		}
		isListed[keys[0]], isListed[keys[1]] = true, true
		listed.Means = append(listed.Means, s.means...)
		message, _, _ := strings.Cut(s.failure.Message, "\n")
		entry := failure.EntryText(f.Test.Name, s.failure)
		if s.Cause.IsOfWorkload() {
			entry = s.Cause.Workload.Signature(f.Test.Name)
		}
		hasDamage := func(r recheck.Run) bool { return r.Damage == string(s.Cause.Damage) }
		for i, schedule := range schedules {
			mayBeOtherBug := hasOwnFaults && i == 0
			listed.Runs = append(listed.Runs, recheck.Run{
				Schedule: schedule.Encode(),
				Damage:   string(s.Cause.Damage),
				Message:  message,
				Entry:    entry,
				IsRepeat: !mayBeOtherBug && slices.ContainsFunc(listed.Runs, hasDamage),
			})
		}
	}
	for _, c := range finding.Entries(causes) {
		f.addCause(&listed, c)
	}
	listed.Means = slices.Compact(slices.Sorted(slices.Values(listed.Means)))
	return listed
}
