package startup

import (
	"fmt"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/internal/runner/choice"
	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/world/machines"
	"github.com/hmdsefi/faultline/internal/runner/world/programs"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simdisk"
)

// First is one start-up phase from empty disks, without faults. Each process of a test runs it once, with
// the same seed, and keeps the result in memory. So all processes agree, and changed code never meets old disks.
type First struct {
	done     bool
	took     time.Duration                // until the system was ready
	failure  *kernel.Failure              // if it was not
	disks    map[string]*simdisk.Snapshot // by node; nil if seeds cannot begin from them
	services map[string]any               // see Service.Save
	steps    programs.Steps
	traffic  *traffic
	whyNot   string // why seeds cannot begin from the disks

	hasOrder       bool // some server has waited for another one
	startsTogether bool // from the disks, none does
}

// FirstSeed is the seed of the first start.
const FirstSeed = 0x5747_0000_0000_0001

// Done reports whether the first start has been made.
func (f *First) Done() bool { return f.done }

// Finish notes that the first start has been made. failure is nil if the system became ready.
func (f *First) Finish(failure *kernel.Failure) { f.done, f.failure = true, failure }

// Took returns how long the first start has taken, or 0 if there has been none.
func (f *First) Took() time.Duration { return f.took }

// IsSaved reports whether seeds begin from what the first start has left.
func (f *First) IsSaved() bool { return f.disks != nil }

// Discard makes every seed begin with empty disks, for a reason.
func (f *First) Discard(why string) { f.disks, f.services, f.whyNot = nil, nil, why }

// DropOrder lets the servers start together from the saved disks. A server that has bootstrapped a cluster alone needs its peers
// from then on, so they must not wait for it. DropOrder reports whether that changes the start.
func (f *First) DropOrder() bool {
	f.startsTogether = f.hasOrder
	return f.hasOrder
}

// problem describes the failure of the first start, for a run whose own start has succeeded.
func (f *First) problem() string {
	return fmt.Sprintf("this start succeeded, but another start without faults failed; %sSEED=%s shows it\n%s: %s",
		env.Prefix, env.FormatSeed(FirstSeed), f.failure.Check, f.failure.Message)
}

// Save keeps what the first start has left, if seeds can begin from it.
func (s *Phase) Save() {
	first := s.First
	for _, m := range s.started() {
		switch isSaved := s.canSave(m); {
		case isSaved && m.IsKeptUp:
			first.Discard(m.Name() + " must never restart")
			return
		case !isSaved && (s.traffic.mayHaveChanged[m.Name()] || !s.hasCommand()):
			first.Discard("the start may change the state of " + m.Name() + ", which cannot be saved")
			return
		}
	}
	first.disks, first.services, first.traffic = map[string]*simdisk.Snapshot{}, map[string]any{}, s.traffic
	first.steps = s.Programs.SaveSteps()
	for _, m := range s.started() {
		first.hasOrder = first.hasOrder || s.isServer(m) && slices.ContainsFunc(s.needs[m], s.isServer)
		var err error
		if m.Kind == machines.Command {
			first.disks[m.Name()] = m.Disk.Snapshot()
		} else if s.canSave(m) {
			first.services[m.Name()], err = s.Services.Save(m.Name())
		}
		if err != nil {
			first.Discard(fmt.Sprintf("%s cannot be saved: %v", m.Name(), err))
			return
		}
	}
}

// Confirm is called after a start from the saved disks. The nodes that were not saved must have seen the same as in
// the first start. Otherwise the disks may hold an answer that such a node would not give again.
func (s *Phase) Confirm() {
	if request := s.traffic.lostResponse(s.First.traffic); request != "" {
		const format = "only the first start answers %s, and the readiness check may have kept that response; send it in Command.AfterFirstStart"
		s.First.Discard(fmt.Sprintf(format, request))
		return
	}
	for _, m := range s.started() {
		if !s.canSave(m) && !s.traffic.isLike(s.First.traffic, m.Name()) {
			s.First.Discard("a second start sends other requests to " + m.Name() + ", which cannot be saved")
			return
		}
	}
}

// Remark says why the commands of a system repeat their first start.
func (s *Phase) Remark() {
	if why := s.First.whyNot; why != "" && s.hasCommand() {
		s.Programs.AddRemark(run.Remark{IsNote: true, Text: "the first start is not reused, because " + why})
	}
}

// started returns the machines of the system that have run.
func (s *Phase) started() []*machines.Machine {
	return slices.DeleteFunc(slices.Clone(s.Machines.All()), func(m *machines.Machine) bool {
		return m == nil || m.Boot() == 0 || m.Kind == machines.Probe
	})
}

func (s *Phase) hasCommand() bool {
	return slices.ContainsFunc(s.started(), func(m *machines.Machine) bool { return m.Kind == machines.Command })
}

// isServer reports whether a machine runs a command that is no job.
func (s *Phase) isServer(m *machines.Machine) bool {
	return m.Kind == machines.Command && !slices.Contains(s.Programs.Jobs(), m)
}

// canSave reports whether all state of a machine can be saved. The function of a server may keep state in the test's
// variables, so such a node begins anew in each run.
func (s *Phase) canSave(m *machines.Machine) bool {
	return m.Kind == machines.Command || s.Services.CanSave(m.Name())
}

// chooseCold decides whether the run begins with empty disks and has a crash in its start-up phase. The first call
// records that as a choice, and later calls repeat the answer.
func (s *Phase) chooseCold() bool {
	if s.hasChosen {
		return s.isCold
	}
	point := s.Machines.Sim.ChoicePoint(choice.ColdStart)
	wanted := point.Stream().Between(0, 0, 99) < int64(s.ColdStarts)
	if s.Plan.Experiment != nil || s.Plan.HasNoFaults { // a start from saved disks is a restart, which a baseline must not have
		wanted = s.Plan.Conditions.IsCold || s.Plan.HasNoFaults
	}
	var drawn int64
	if wanted && s.First.failure == nil {
		drawn = 1
	}
	s.hasChosen, s.isCold = true, point.SettleWithin(0, drawn, 1) == 1
	return s.isCold
}

// reuses reports whether the run begins from what the first start has left.
func (s *Phase) reuses() bool {
	return s.First.IsSaved() && !s.chooseCold()
}

// Saved returns the data from which a service begins in this run, or nil.
func (s *Phase) Saved(service string) any {
	if !s.reuses() {
		return nil
	}
	return s.First.services[service]
}

// restoreDisks gives the servers the disks of the first start, unless the run begins with empty disks. What that start
// has not synced is still unsynced, as after a kill.
func (s *Phase) restoreDisks() {
	if !s.reuses() {
		return
	}
	sim := s.Machines.Sim
	sim.SetStart(sim.Start().Add(s.First.took.Truncate(time.Second) + time.Second))
	for _, m := range s.Machines.Group(machines.Servers) {
		if saved := s.First.disks[m.Name()]; saved != nil {
			m.Disk.Restore(saved)
		}
		if _, waits := s.waiting[m]; waits && s.First.startsTogether && s.isServer(m) {
			s.skipServers(m)
		}
	}
	s.Programs.RestoreSteps(s.First.steps)
}

// skipServers lets a machine wait only for jobs and services. Without those it starts at once, because the probe of
// another server may not return before then.
func (s *Phase) skipServers(m *machines.Machine) {
	if s.waiting[m] = slices.DeleteFunc(slices.Clone(s.waiting[m]), s.isServer); len(s.waiting[m]) == 0 {
		delete(s.waiting, m)
		m.Start()
	}
}
