package simgo

import (
	"fmt"
	"io"
	"os"
	"runtime"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/kernel"
)

// races turns the reports of the race detector into failures. During a run the detector writes them
// to a file in place of the standard error.
type races struct {
	count int      // of the reports that were handled
	file  *os.File // nil if the reports go elsewhere
	read  int64    // bytes of it
	told  string   // the message of the race that has failed the run, if any
}

// watchRaces begins to collect reports, and returns what ends that.
func (r *Runtime) watchRaces() (stop func()) {
	if door.races == nil {
		return func() {}
	}
	r.races.count = door.races()
	if options := os.Getenv("GORACE"); strings.Contains(options, "log_path=") || strings.Contains(options, "halt_on_error=1") {
		return func() {}
	}
	file, err := os.CreateTemp("", "faultline-races-")
	if err != nil {
		return func() {}
	}
	_ = os.Remove(file.Name())
	r.races.file = file
	door.reportRacesTo(descriptorOf(file))
	return func() {
		door.reportRacesTo(2)
		if rest := r.races.unread(); !r.Silent || r.races.read == 0 { // those that no failure has
			if r.races.told != "" {
				rest = furtherRaces(rest, r.races.told)
			}
			writeAll(2, []byte(rest))
		}
		_ = file.Close()
	}
}

// unread returns the reports that no failure has.
func (d *races) unread() string {
	if d.file == nil {
		return ""
	}
	text, _ := io.ReadAll(io.NewSectionReader(d.file, d.read, 1<<30))
	return string(text)
}

// checkRaces fails the run if the race detector has found a data race in the last event.
func (r *Runtime) checkRaces() {
	if door.races == nil || door.races() == r.races.count || r.sim.Failure() != nil {
		return
	}
	unseen := door.races() - r.races.count
	r.races.count += unseen
	for range unseen {
		report, _, _ := strings.Cut(r.races.unread(), reportEnd)
		r.races.read += int64(len(report) + len(reportEnd))
		if f := raceFailure(report); r.Known == nil || !r.Known(&f) {
			r.sim.Fail(f)
			r.races.told = f.Message
			return
		}
	}
}

// furtherRaces returns a line for each race in some reports, except for the race that was told. One bug often has
// hundreds of reports, because all data behind a racy pointer races too.
func furtherRaces(reports, told string) string {
	var b strings.Builder
	seen := []string{told}
	for report := range strings.SplitSeq(reports, reportEnd) {
		if message := raceFailure(report).Message; report != "" && !slices.Contains(seen, message) {
			seen = append(seen, message)
			b.WriteString("faultline: a failing run has a further data race: " + message + "\n")
		}
	}
	return b.String()
}

// reportEnd is the last line of a report.
const reportEnd = "\n==================\n"

// raceFailure describes a report of the detector. It leaves out addresses and the
// numbers of goroutines, which differ from run to run.
func raceFailure(report string) kernel.Failure {
	f := kernel.Failure{Kind: KindRace, Check: KindRace}
	_, report, _ = strings.Cut(report, "WARNING: DATA RACE\n")
	sections := strings.Split(report, "\n\n")
	if len(sections) < 2 {
		f.Message = "the race detector has found a data race; its report is in the output of the test, or where GORACE sends it"
		return f
	}
	now, before := accessIn(sections[0], sections[2:]), accessIn(sections[1], sections[2:])
	f.Message = fmt.Sprintf("the %s at %s races with an earlier %s at %s", now.kind, now.place, before.kind, before.place)
	f.Stack = fmt.Sprintf("%s%s:\n%s\nearlier %s%s:\n%s", now.kind, now.by, now.stack, before.kind, before.by, before.stack)
	return f
}

// access is one side of a data race.
type access struct {
	kind  string // such as "write" or "atomic read"
	place string // in the code under test
	by    string // which goroutine made it; may be empty
	stack string
}

// maxAccessFrames is how many frames the stack of an access has at most.
const maxAccessFrames = 8

// accessIn reads a section of a report that begins like "Previous write at 0xc0 by goroutine 7:".
// The other sections say where goroutines were started.
func accessIn(section string, others []string) access {
	head, frames := sectionOf(section)
	kind, _, _ := strings.Cut(strings.TrimPrefix(head, "Previous "), " at ")
	a := access{kind: strings.ToLower(kind), place: "an unknown place"}
	if first, last := spanUnderTest(frames); len(frames) > 0 {
		a.place = placeOf(frames[first])
		from := max(first-maxAccessFrames/2, 0)
		for _, f := range frames[from:min(last+1, from+maxAccessFrames)] {
			a.stack += fmt.Sprintf("%s\n\t%s:%d\n", f.Function, f.File, f.Line)
		}
	}
	_, number, _ := strings.Cut(strings.TrimSuffix(head, ":"), " by goroutine ")
	for _, other := range others {
		if head, frames := sectionOf(other); strings.HasPrefix(head, "Goroutine "+number+" ") && len(frames) > 0 {
			if first, _ := spanUnderTest(frames); UnderTest(frames[first]) {
				a.by = " by the goroutine started at " + placeOf(frames[first])
			}
		}
	}
	return a
}

// sectionOf splits a section of a report into its first line and its frames.
func sectionOf(section string) (head string, frames []runtime.Frame) {
	lines := strings.Split(strings.TrimSpace(section), "\n")
	for i := 1; i+1 < len(lines); i += 2 {
		position, _, _ := strings.Cut(strings.TrimSpace(lines[i+1]), " +0x")
		colon := max(strings.LastIndexByte(position, ':'), 0)
		f := runtime.Frame{Function: strings.TrimSuffix(strings.TrimSpace(lines[i]), "()"), File: position[:colon]}
		_, _ = fmt.Sscanf(position[colon:], ":%d", &f.Line)
		frames = append(frames, f)
	}
	return lines[0], frames
}

// spanUnderTest returns the first and the last frame in the code under test. If there is none, it
// returns the whole stack.
func spanUnderTest(frames []runtime.Frame) (first, last int) {
	first, last = slices.IndexFunc(frames, UnderTest), len(frames)-1
	if first < 0 {
		return 0, last
	}
	for !UnderTest(frames[last]) {
		last--
	}
	return first, last
}
