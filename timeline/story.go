package timeline

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/internal/human"
	"github.com/hmdsefi/faultline/kernel"
)

const (
	maxSentence = 800 // characters of a line of the story
	maxFact     = 200 // characters of an operation or a step in it
	storySteps  = 500 // events of the slice that it is made from
	maxHits     = 4   // faults that are named
	maxKept     = 12  // the same, if the shrunk run has more of them
	maxKeySteps = 6   // steps that are named
	moreSteps   = 9   // the same in a shrunk run of programs, whose steps have source lines
	maxCalls    = 6   // operations of a shrunk run that the failure is not about
	maxLines    = 18  // before the failure, unless faults and operations take more
)

// Story returns what happened in a run, in the order of time: the operations that the
// failure is about, the faults that probably matter and what they did, the random
// decisions that a run was shrunk to, the last log lines and SQL statements, the decisive steps, and
// the failure. The story of a shrunk run has all its faults, and its last operations. Each line begins with its virtual time.
// If the trace cannot be read, the story is shorter.
func Story(a *artifact.Artifact) []string { return StoryWith(a, StoryOptions{}) }

// StoryOptions is what else is known of a run when its story is told.
type StoryOptions struct {
	// Kept are the IDs of the faults that are also in the shrunk run. The story prefers them
	// to all others, and says which they are.
	Kept []string
	// Decisions are the random decisions that a shrunk run needs, such as a lost message or a stall.
	// Without them, the story has the decisions that it finds in the trace.
	Decisions []Decision
}

// Decision is a random decision of a run, in words.
type Decision struct {
	Time kernel.Time // when it takes effect
	Text string      // such as "message 19 from c2 to n2 is lost"
}

// StoryWith is [Story] with options.
func StoryWith(a *artifact.Artifact, o StoryOptions) []string {
	s := tell(a, o)
	var lines []string
	if s.fired > s.named {
		lines = append(lines, fmt.Sprintf("%d faults hit; the %d that probably matter are listed.", s.fired, s.named))
	}
	for _, f := range s.facts {
		lines = append(lines, f.line())
	}
	return append(lines, human.Shorten(artifact.Visible(s.verdict()), maxSentence))
}

// tell collects the facts of a run, in order of time.
func tell(a *artifact.Artifact, o StoryOptions) *story {
	s := &story{a: a, last: ^uint64(0), deeds: deeds{kept: o.Kept}}
	if f := a.Report.Failure; f != nil {
		s.last = f.Event
	}
	if c, err := Slice(a, storySteps); err == nil {
		s.causes = c
	} else {
		s.causes = &Causes{}
	}
	s.focus()
	s.read()
	s.operations()
	s.faults()
	s.decisions(o.Decisions)
	for _, r := range s.sql.last(s.said) {
		s.facts = append(s.facts, fact{r.Time, r.Event, Sentence(&r), fromSQL, waking})
	}
	s.steps(len(o.Decisions) > 0)
	s.logs()
	s.shorten()
	slices.SortStableFunc(s.facts, compareFacts)
	return s
}

type story struct {
	a      *artifact.Artifact
	causes *Causes
	last   uint64               // number of the failing event
	about  []*history.Operation // that the failure seems to speak of
	within span                 // from when the first of them was called, to when a check at the end had seen the last
	said   sayings              // words of the failure's message
	matter map[string]bool      // nodes that the failure has to do with
	deeds  deeds
	fired  int    // faults
	quiet  uint64 // event in which the quiet phase began; 0 if it has not
	named  int    // those of them that the story has
	key    keySteps
	sql    sqlSteps
	facts  []fact
}

func (s *story) add(time kernel.Time, event uint64, text string) {
	s.facts = append(s.facts, fact{time, event, text, fromSchedule, waking})
}

// focus finds what the failure is about: operations, and nodes.
func (s *story) focus() {
	s.matter, s.within = map[string]bool{}, span{until: s.last}
	f := s.a.Report.Failure
	if f == nil {
		return
	}
	s.matter[f.Node] = f.Node != ""
	s.said = sayingsOf(f.Message)
	for i := range s.a.Operations {
		if op := &s.a.Operations[i]; slices.Contains(s.causes.About, op.ID) {
			s.about = append(s.about, op)
			if n := len(op.Attempts); n > 0 {
				s.matter[op.Attempts[n-1].Target] = true
			}
		}
	}
	if len(s.about) == 0 {
		return
	}
	s.within.since = s.about[0].Invoke.Event
	if end := s.about[len(s.about)-1].Return.Event; late(f) && len(s.about) > 1 && end > 0 {
		s.within.until = end
	}
}

// read collects faults and decisive steps from the trace.
func (s *story) read() {
	s.key = keySteps{said: s.said, matter: s.matter, within: s.within, taken: map[uint64]bool{}, exits: map[uint64]bool{}, signaled: map[string]bool{}}
	s.key.most = maxKeySteps
	s.deeds.clients, s.deeds.since = map[string]bool{}, s.within.since
	for _, op := range s.about {
		s.deeds.clients[op.Process] = true
	}
	for r, err := range s.a.Records() {
		if err != nil || r.Event > s.last {
			return
		}
		if r.Node != "" && s.said.words[r.Node] {
			s.matter[r.Node] = true
		}
		switch {
		case r.Kind == "fault/fire":
			s.fired++
		case r.Kind == "fault/quiet":
			s.quiet = r.Event
		case r.Kind == "go/turns" && s.a.Report.Variant == artifact.ShrunkVariant:
			s.key.most = moreSteps
		}
		s.deeds.add(&r)
		s.key.add(&r)
		s.sql.add(&r)
	}
}

// operations adds the operations that the failure is about, or the one that a client of
// the failing event was waiting for. A shrunk run needs its other operations too.
func (s *story) operations() {
	list := slices.Clone(s.about)
	if op := s.waiting(); op != nil && len(list) == 0 {
		list = append(list, op)
	}
	if s.a.Report.Variant == artifact.ShrunkVariant {
		others := s.needed(list)
		if more := len(others) - maxCalls; more > 0 {
			s.add(kernel.Time(others[0].Invoke.Time), others[0].Invoke.Event, "the story leaves out "+human.Plural(more, "client operation")+" from here on")
			others = others[more:]
		}
		list = append(list, others...)
	}
	for _, op := range list {
		s.add(kernel.Time(op.Invoke.Time), op.Invoke.Event, operation(op))
	}
}

// needed returns the operations of a shrunk run, except for those that are told already. In the quiet
// phase of a liveness failure, clients call whatever they like.
func (s *story) needed(told []*history.Operation) (others []*history.Operation) {
	until := s.last
	if f := s.a.Report.Failure; f != nil && f.Kind == "liveness" && s.quiet > 0 {
		until = s.quiet
	}
	for i := range s.a.Operations {
		if op := &s.a.Operations[i]; op.Invoke.Event <= until && !slices.Contains(told, op) {
			others = append(others, op)
		}
	}
	return others
}

// operation is like "c1 calls put(a=1), operation 3; n2 is asked; it ends at 0.4s: ok".
func operation(op *history.Operation) string {
	text := fmt.Sprintf("%s calls %s(%s), operation %d", op.Process, op.Function, human.Shorten(history.Text(op.Input), maxFact), op.ID)
	switch n := len(op.Attempts); n {
	case 0:
	case 1:
		text += ", on " + op.Attempts[0].Target
	default:
		text += fmt.Sprintf(", in %d attempts, the last one on %s", n, op.Attempts[n-1].Target)
	}
	if !op.Done() {
		return text + "; it does not return"
	}
	text += fmt.Sprintf("; it returns %s at %v", op.Status, kernel.Time(op.Return.Time))
	if out := history.Text(op.Output) + op.Reason; out != "" { // it has one of them
		text += ": " + human.Shorten(out, maxFact)
	}
	return text
}

// faults adds the faults that probably matter.
func (s *story) faults() {
	chosen := s.deeds.all
	if s.a.Report.Variant != artifact.ShrunkVariant {
		chosen = s.deeds.most(maxHits, s.matter, s.within)
	}
	s.named = len(chosen)
	for _, f := range chosen {
		s.add(f.time, f.event, f.text(s.matter))
		if f.rolledBack() {
			s.add(f.ended, f.until, "the upgrade on "+strings.Join(f.nodes, ", ")+" is rolled back")
		}
	}
}

// decisions adds the given decisions. Without any, it adds the messages that had a fate without a
// fault, and the interleavings of goroutines, as in the replay of a shrunk run.
func (s *story) decisions(given []Decision) {
	for _, d := range given {
		s.add(d.Time, math.MaxUint64, d.Text)
	}
	if len(given) > 0 {
		return
	}
	for _, m := range s.deeds.strays {
		text := m.last + " is " + m.what
		if m.count > 1 {
			text += fmt.Sprintf(", the last of %d such messages", m.count)
		}
		s.add(m.time, m.event, text)
	}
	list, err := interleavings(s.a, s.last)
	if err != nil {
		return
	}
	for i := range list {
		s.add(list[i].Time, list[i].Event, Sentence(&list[i]))
	}
}

// steps adds the decisive steps before the failure, and what happened in its event.
func (s *story) steps(hasDecisions bool) {
	told := map[uint64]bool{s.last: true}
	for _, f := range s.facts {
		told[f.event] = true
	}
	repeats := func(r *kernel.Record) bool {
		return hasDecisions && interleaves(r) || s.endsTest(r) || s.repeatsCall(r) || s.sql.repeats(r)
	}
	best := s.key.best(s.causes, func(r *kernel.Record) bool {
		return told[r.Event] || strings.HasPrefix(r.Kind, "op/") || repeats(r)
	})
	if r := s.lastRecord(); r != nil && !repeats(r) {
		best = append(best, *r)
	}
	type step struct{ kind, node, http string }
	times := map[step]int{}
	for i := range best {
		r := &best[i]
		like := step{r.Kind, r.Node, get(r, "http")}
		// A request is told twice at most, because more are polls. Its loss is told once, not for each retransmission.
		if times[like]++; like.http == "" || times[like] == 1 || times[like] == 2 && r.Kind != "net/drop" {
			s.facts = append(s.facts, fact{r.Time, r.Event, human.Shorten(Sentence(r), maxFact), fromSteps, phaseOf(r)})
		}
	}
}

// repeatsCall reports whether a record only says what the line of an operation does: that a client sent a
// request, got the response, or was done. The story of a shrunk run has these lines.
func (s *story) repeatsCall(r *kernel.Record) bool {
	exchange := (r.Kind == "net/send" || r.Kind == "net/deliver") && get(r, "http") != ""
	done := r.Kind == "op/return" || r.Kind == "go/exit" && count(r, "code") == 0
	return (exchange || done) && s.a.Report.Variant == artifact.ShrunkVariant &&
		slices.ContainsFunc(s.a.Operations, func(op history.Operation) bool { return op.Process == r.Node })
}

// endsTest reports whether a record is the end of the only process, at the moment of the failure. That is
// how an ordinary test ends.
func (s *story) endsTest(r *kernel.Record) bool {
	f := s.a.Report.Failure
	return f != nil && s.a.Report.Run.Nodes == 1 && r.Time == kernel.Time(f.Time) && (r.Kind == "go/exit" || r.Kind == "node/kill")
}

// lastRecord returns the record of the failing event that says most; nil if that event
// only ran a check.
func (s *story) lastRecord() *kernel.Record {
	n := len(s.causes.Steps)
	if n == 0 {
		return nil
	}
	last := &s.causes.Steps[n-1]
	if f := s.a.Report.Failure; f != nil && last.Event != f.Event {
		return nil
	}
	var best *kernel.Record
	for i := range last.Records {
		if r := &last.Records[i]; weight(r) > 0 && !isFault(r) && (best == nil || weight(r) > weight(best)) {
			best = r
		}
	}
	return best
}

// waiting returns the operation that a client of the failing event was busy
// with, if there is one.
func (s *story) waiting() *history.Operation {
	n := len(s.causes.Steps)
	if n == 0 || s.a.Report.Failure == nil {
		return nil
	}
	names := map[string]bool{}
	for i := range s.causes.Steps[n-1].Records {
		r := &s.causes.Steps[n-1].Records[i]
		names[r.Node], names[get(r, "to")], names[get(r, "from")] = true, true, true
	}
	for i := range s.a.Operations {
		if op := &s.a.Operations[i]; names[op.Process] && op.Invoke.Event <= s.last && (!op.Done() || op.Return.Event >= s.last) {
			return op
		}
	}
	return nil
}

func (s *story) verdict() string {
	f := s.a.Report.Failure
	if f == nil {
		return fmt.Sprintf("%v all checks held", kernel.Time(s.a.Report.Run.Time))
	}
	where := ""
	if f.Node != "" {
		where = " on " + f.Node
	}
	message := f.Message
	if f.Kind == "deadlock" || f.Kind == "leak" {
		message, _, _ = strings.Cut(message, "\n\n") // stacks follow
	}
	return fmt.Sprintf("%v %s%s: %s", kernel.Time(f.Time), f.What(), where, oneLine(strings.TrimPrefix(message, f.What()+": ")))
}

// oneLine puts the lines of a text into one, with a semicolon where nothing else ends a line.
func oneLine(text string) string {
	var line strings.Builder
	for part := range strings.Lines(text) {
		part = strings.Join(strings.Fields(part), " ")
		if part == "" {
			continue
		}
		if so := line.String(); so != "" {
			if !strings.ContainsAny(so[len(so)-1:], ".,:;?!") {
				line.WriteByte(';')
			}
			line.WriteByte(' ')
		}
		line.WriteString(part)
	}
	return line.String()
}
