package startup

import (
	"fmt"
	"time"

	"github.com/hmdsefi/faultline/internal/runner/choice"
	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/world/image"
	"github.com/hmdsefi/faultline/internal/runner/world/machines"
	"github.com/hmdsefi/faultline/kernel"
)

// First is one start-up phase from empty disks, without faults. Each process of a test runs it once, with
// the same seed, and keeps the result in memory. So all processes agree, and changed code never meets old disks.
type First struct {
	done     bool
	took     time.Duration          // until the system was ready
	failure  *kernel.Failure        // if it was not
	disks    map[string]image.Files // by node; nil if seeds cannot begin from them
	services map[string]any         // see Service.Save
}

// FirstSeed is the seed of the first start.
const FirstSeed = 0x5747_0000_0000_0001

// Done reports whether the first start has been made.
func (f *First) Done() bool { return f.done }

// Finish notes that the first start has been made. failure is nil if the system became ready.
func (f *First) Finish(failure *kernel.Failure) { f.done, f.failure = true, failure }

// IsSaved reports whether seeds begin from what the first start has left.
func (f *First) IsSaved() bool { return f.disks != nil }

// Discard makes every seed begin with empty disks.
func (f *First) Discard() { f.disks, f.services = nil, nil }

// problem describes the failure of the first start, for a run whose own start has succeeded.
func (f *First) problem() string {
	return fmt.Sprintf("this start succeeded, but another start without faults failed; %sSEED=%s shows it\n%s: %s",
		env.Prefix, env.FormatSeed(FirstSeed), f.failure.Check, f.failure.Message)
}

// Save keeps what the first start has left, if seeds can begin from it. The function of a server may keep
// state in the test's variables, so only commands and services that can save themselves qualify.
func (s *Phase) Save() {
	if !s.Machines.AllRestart() || !s.Services.CanSave() {
		return
	}
	disks, saved := map[string]image.Files{}, map[string]any{}
	for _, m := range s.Machines.All() {
		if m == nil || m.Boot() == 0 || m.Kind == machines.Probe {
			continue
		}
		data, isService, err := s.Services.Save(m.Name())
		switch {
		case isService:
			saved[m.Name()] = data
		case m.Kind == machines.Command:
			disks[m.Name()], err = image.Read(m.Disk)
		default:
			return
		}
		if err != nil {
			return // every seed then starts from empty disks
		}
	}
	s.First.disks, s.First.services = disks, saved
}

// chooseCold decides whether the run begins with empty disks and has a crash in its start-up phase. The first call
// records that as a choice, and later calls repeat the answer.
func (s *Phase) chooseCold() bool {
	if s.hasChosen {
		return s.isCold
	}
	point := s.Machines.Sim.ChoicePoint(choice.ColdStart)
	wanted := point.Stream().Between(0, 0, 99) < int64(s.ColdStarts)
	if s.Plan.Sites != nil {
		wanted = s.Plan.Sites.Phase == run.StartUpPhase
	}
	var drawn int64
	if wanted && s.First.failure == nil {
		drawn = 1
	}
	s.hasChosen, s.isCold = true, point.SettleWithin(0, drawn, 1) == 1
	return s.isCold
}

// Saved returns the data from which a service begins in this run, or nil.
func (s *Phase) Saved(service string) any {
	if !s.First.IsSaved() || s.chooseCold() {
		return nil
	}
	return s.First.services[service]
}

// restoreDisks gives the servers the disks of the first start, unless the run begins with empty disks.
func (s *Phase) restoreDisks() {
	if !s.First.IsSaved() || s.chooseCold() {
		return
	}
	sim := s.Machines.Sim
	sim.SetStart(sim.Start().Add(s.First.took.Truncate(time.Second) + time.Second))
	for _, m := range s.Machines.Group(machines.Servers) {
		if err := s.First.disks[m.Name()].Write(m.Disk); err != nil {
			sim.Misuse(fmt.Errorf("faultline: cannot restore the disk of %s: %w", m.Name(), err))
		}
	}
}
