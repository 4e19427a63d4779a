package programs

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/world/machines"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
	"github.com/hmdsefi/faultline/simgo/gofs"
	"github.com/hmdsefi/faultline/simgo/testbinary"
)

// Report adds the programs to the result of a run that has ended.
func (p *Set) Report(x *run.Result) {
	s := x.System
	s.HasPrograms = p.Any()
	if p.Runtime != nil {
		s.Stalled, x.Interrupted = p.Runtime.Stalled(), p.Runtime.Interrupted()
		s.Overtakers = p.Runtime.Overtakers()
		s.Words.PacerOf = p.Runtime.PacerOf
	}
	if p.Any() {
		s.ProgramWork += p.Runtime.Work() + p.Files.Work() + p.workOfServers()
		s.KeyWork = p.Runtime.KeyWork()
		s.Evidence.Exits, s.Evidence.BrokenReads = p.Exits(), p.Runtime.BrokenReads()
	}
	s.Tally.Remarks, s.Tally.Timers = p.remarks, p.timers
	s.Evidence.Logs, s.Evidence.Stacks = p.Logs.Lines(), p.stacks
	s.Words.ProgramChoice, s.Words.ProgramOrigin = p.describeChoice, p.originOf
}

// explainFailure adds to the failure of a run how programs have ended by themselves, and what
// they have asked of the system in vain, because that is often why they did not work.
func (p *Set) explainFailure() {
	if p.Files == nil || p.sim.Failure() == nil {
		return
	}
	f := p.sim.Failure()
	for _, e := range p.Exits() {
		if text := p.describeExit(e); text != "" {
			f.Message += fmt.Sprintf("\n%s (%s, first at %v)", text, human.Plural(e.Times, "time"), e.First)
		}
	}
	if names := p.withheldVariables(); len(names) > 0 {
		f.Message += "\na program has asked for " + human.List(names, 5) + ", but programs do not inherit the test's environment; " +
			"give them their variables with Command.Env or World.Env"
	}
	if f.Facts != nil && f.Facts.Breach != nil { // a scenario has many findings, so its summary says this once
		p.remarkOnRefusals()
		return
	}
	for _, r := range joinMissingFiles(mergeRefusals(p.Files.Refused())) {
		said := strings.Contains(f.Message, r.Do) // by the text of the error
		did := "made the system call " + r.Call + ", which failed with ENOSYS"
		if r.What != "" {
			did = "asked for " + r.What
		}
		f.Message += fmt.Sprintf("\nnot simulated: %s %s (%s)%s", r.Node, did, human.Plural(r.Times, "time"), firstAt(r.At))
		if !said {
			f.Message += "; " + r.Do
		}
	}
	for _, r := range p.Net.Refused() {
		if !strings.Contains(f.Message, r.Why) {
			f.Message += fmt.Sprintf("\nnot simulated: %s (%s%s)", r.Why, human.Plural(r.Times, "time"), firstAt(r.At))
		}
	}
}

// withheldVariables returns the variables of the test's environment that a program has missed, and that no program is given.
func (p *Set) withheldVariables() []string {
	if p.Test != nil {
		return nil
	}
	given := slices.Clone(p.env)
	for _, c := range p.commands {
		given = append(given, c.Env...)
	}
	return slices.DeleteFunc(testbinary.VariablesMissed(), func(name string) bool {
		return simgo.DescribesHost(name) || slices.ContainsFunc(given, func(pair string) bool { return strings.HasPrefix(pair, name+"=") })
	})
}

// mergeRefusals joins the refusals that differ only in their node.
func mergeRefusals(list []gofs.Refusal) (merged []gofs.Refusal) {
	const mostNodes = 3
	var nodes [][]string // of each merged refusal
	for _, r := range list {
		i := slices.IndexFunc(merged, func(m gofs.Refusal) bool { return m.Call == r.Call && m.What == r.What && m.At == r.At })
		if i < 0 {
			merged, nodes = append(merged, r), append(nodes, []string{r.Node})
			continue
		}
		nodes[i] = append(nodes[i], r.Node)
		merged[i].Node = human.List(nodes[i], mostNodes)
		merged[i].Times += r.Times
	}
	return merged
}

// joinMissingFiles makes one refusal of many missing files. A program that looks for the limits of its container asks for
// several, and would bury the cause of each failure.
func joinMissingFiles(list []gofs.Refusal) (joined []gofs.Refusal) {
	const mostFiles = 3
	var missing []gofs.Refusal
	for _, r := range list {
		if r.IsMissingFile {
			missing = append(missing, r)
		} else {
			joined = append(joined, r)
		}
	}
	if len(missing) <= mostFiles {
		return list
	}
	all := missing[0]
	var names []string
	for _, r := range missing {
		names = append(names, strings.TrimPrefix(r.What, "the file "))
	}
	for _, r := range missing[1:] {
		all.Times += r.Times
	}
	all.Node, all.What = "programs", "the files "+human.List(names, mostFiles)
	return append(joined, all)
}

// describeExit says how a program has ended by itself, or nothing if that is no surprise.
func (p *Set) describeExit(e simgo.Exit) string {
	switch {
	case p.Test != nil:
	case e.Code != 0 && e.At != "":
		return fmt.Sprintf("the program of %s exited with code %d at %s; what it printed may say why", e.Node, e.Code, e.At)
	case e.Code != 0:
		return fmt.Sprintf("the program of %s exited with code %d; what it printed may say why", e.Node, e.Code)
	case slices.Contains(p.servers, e.Node) && e.At == "":
		return fmt.Sprintf("the main function of %s returned, which ended its process; let it wait for as long as the service runs", e.Node)
	}
	return ""
}

// firstAt says where a program did something first. That is not known of what the standard
// library does on goroutines of its own.
func firstAt(place string) string {
	if place == "" {
		return ""
	}
	return ", first at " + place
}

// Remark notes what a user should know of the programs of a run that has ended: what they
// asked for in vain, and which goroutines are stuck. quiet is when the quiet phase began, 0 if
// there is none.
func (p *Set) Remark(quiet kernel.Time) {
	if p.Files == nil {
		return
	}
	p.remarkOnRefusals()
	p.remarkOnRoles()
	for _, w := range p.Runtime.Warnings() {
		p.AddRemark(run.Remark{Times: w.Goroutines, Most: true, Text: w.Text, IsNote: w.IsNote})
	}
	if quiet == 0 {
		return
	}
	for _, e := range p.Exits() {
		if e.Code != 0 && e.Started >= quiet {
			p.AddRemark(run.Remark{Times: e.Times, Text: p.describeExit(e) + " (" + env.Prefix + "LOGS=live and -v show it); it did so after the faults had ended, too"})
		}
	}
}

// remarkOnRefusals notes what programs have asked for in vain.
func (p *Set) remarkOnRefusals() {
	for _, r := range p.Files.Refused() {
		text := fmt.Sprintf("not simulated: the system call %s%s; it failed with ENOSYS; %s", r.Call, firstAt(r.At), r.Do)
		if r.What != "" {
			text = fmt.Sprintf("not simulated: %s%s; %s", r.What, firstAt(r.At), r.Do)
		}
		p.AddRemark(run.Remark{Times: r.Times, Text: text, Cause: cmp.Or(r.What, r.Call), IsMissingFile: r.IsMissingFile})
	}
	for _, r := range p.Net.Refused() {
		text := fmt.Sprintf("not simulated%s: %s", firstAt(r.At), r.Why)
		p.AddRemark(run.Remark{Times: r.Times, Text: text, Cause: r.Why})
	}
}

// AddRemark notes a remark. The run counts once, however many nodes cause the same remark.
func (p *Set) AddRemark(r run.Remark) {
	if !slices.ContainsFunc(p.remarks, func(earlier run.Remark) bool { return earlier.Text == r.Text }) {
		r.Runs = 1
	}
	p.remarks = run.AddRemark(p.remarks, r)
}

// describeChoice describes a choice of a program's scheduler, such as a goroutine that
// stalls. It returns "" for other choices.
func (p *Set) describeChoice(c kernel.Choice) string {
	if p.Runtime == nil {
		return ""
	}
	o := p.originOf(c)
	if p.Test != nil {
		o.Name, o.OtherName = p.Test.NameOf(o.Goroutine, o.Started), p.Test.NameOf(o.Other, o.Before)
	}
	return simgo.Describe(c, o)
}

// originOf says where a program's scheduler has made a choice. It is zero for other choices.
func (p *Set) originOf(c kernel.Choice) simgo.Origin {
	if p.Runtime != nil {
		if origin, ok := p.Runtime.Origin(c); ok {
			return origin
		}
	}
	return simgo.Origin{}
}

// InspectGoroutines fails the run if goroutines of a program can never continue. quiet is as for [Set.Remark].
func (p *Set) InspectGoroutines(quiet kernel.Time) {
	if p.Any() && p.Test == nil {
		p.Runtime.Inspect(cmp.Or(quiet, -1))
	}
}

// NoteLongTimers notes the timers of servers that no run of this length can reach.
func (p *Set) NoteLongTimers(length time.Duration) {
	if !p.Any() {
		return
	}
	var servers []string
	for _, m := range p.machines.Group(machines.Servers) {
		servers = append(servers, m.Name())
	}
	p.timers = p.Runtime.TimersLongerThan(length, servers)
}

// KeepStacks notes where the goroutines of a failed run are, before the run ends them.
func (p *Set) KeepStacks() {
	if p.Files != nil && p.sim.Failure() != nil {
		p.stacks = p.Runtime.Stacks()
	}
}
