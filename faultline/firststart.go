package faultline

import (
	"crypto/rand"
	"fmt"
	"reflect"
	"slices"
	"testing"
	"testing/cryptotest"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/world/image"
	"github.com/hmdsefi/faultline/internal/runner/world/startup"
	"github.com/hmdsefi/faultline/kernel"
)

// firstStart is one start-up phase from empty disks, without faults. Each process of a test runs it once, with
// the same seed, and keeps the result in memory. So all processes agree, and changed code never meets old disks.
type firstStart struct {
	done     bool
	took     time.Duration          // until the system was ready
	failure  *kernel.Failure        // if it was not
	disks    map[string]image.Files // by node; nil if seeds cannot begin from them
	services map[string]any         // see Service.Save
}

const firstStartSeed = 0x5747_0000_0000_0001

// executeAfterFirstStart performs the first start, and then the run that has asked for it.
func (r runConfig) executeAfterFirstStart(deadline time.Time) *runResult {
	seedCrypto := func(seed uint64) {
		if !r.opt.NoCryptoSeed && rand.Reader != systemRandom {
			cryptotest.SetGlobalRandom(new(testing.T), seed) // the test that has seeded it restores it
		}
	}
	first := r
	first.Config, first.isFirstStart = run.Config{Seed: firstStartSeed, Silent: true}, true
	seedCrypto(firstStartSeed)
	x := first.execute(deadline)
	if x.TimeoutReason != "" || x.SetupErr != nil {
		return x
	}
	r.first.done, r.first.failure = true, x.Failure
	if r.first.disks != nil { // another seed must configure the same system, and must be able to start from the disks
		first.Seed, first.opt.ColdStarts = firstStartSeed+1, -1
		seedCrypto(first.Seed)
		again := first.execute(deadline)
		if again.TimeoutReason != "" {
			*r.first = firstStart{}
			return again
		}
		if again.SetupErr != nil || again.Failure != nil || !slices.EqualFunc(x.world.commands, again.world.commands, sameConfiguration) {
			r.first.disks, r.first.services = nil, nil
		}
	}
	seedCrypto(r.Seed)
	return r.execute(deadline)
}

func sameConfiguration(a, b *Command) bool {
	return slices.Equal(a.args, b.args) && slices.Equal(a.env, b.env) && slices.Equal(a.forwards, b.forwards) && reflect.DeepEqual(a.files, b.files)
}

// ready notes how long the first start has taken.
func (f *firstStart) ready(w *World) {
	if !f.done {
		f.took = w.sim.Now().Sub(0)
	}
}

// save keeps what the first start has left, if seeds can begin from it. The function of a server may keep
// state in the test's variables, so only commands and services that can save themselves qualify.
func (f *firstStart) save(w *World) {
	if w.usesSeed || w.keptUp || w.opt.VaryStart || slices.ContainsFunc(w.services, func(s Service) bool { return s.Save == nil }) {
		return
	}
	disks, services := map[string]image.Files{}, map[string]any{}
	var err error
	for _, n := range w.nodes {
		i := slices.IndexFunc(w.services, func(s Service) bool { return n != nil && s.name == n.Name() })
		switch {
		case n == nil || n.Boot() == 0 || n.kind == probeNode:
		case i >= 0:
			w.outside.call(func() { services[n.Name()], err = w.services[i].Save() })
		case n.kind == commandNode:
			disks[n.Name()], err = image.Read(n.disk)
		default:
			return
		}
		if err != nil {
			return // every seed then starts from empty disks
		}
	}
	f.disks, f.services = disks, services
}

// coldStart reports whether the run begins with empty disks and has a crash in its start-up phase.
func (w *World) coldStart() bool {
	if _, drawn := w.numbers[coldStartName]; !drawn {
		p, cold := w.sim.ChoicePoint("setup/"+coldStartName), int64(0)
		isCold := p.Stream().Between(0, 0, 99) < int64(w.opt.ColdStarts)
		if w.atSites != nil {
			isCold = w.atSites.Phase == run.StartUpPhase
		}
		if w.first.failure == nil && isCold {
			cold = 1
		}
		w.numbers[coldStartName] = int(p.SettleWithin(0, cold, 1))
	}
	return w.numbers[coldStartName] == 1
}

const coldStartName = "cold start"

// Saved returns the result of a service's [Service.Save] if this run starts from that saved state,
// and nil otherwise.
func (w *World) Saved(service string) any {
	if w.first == nil || w.first.services == nil || w.coldStart() {
		return nil
	}
	return w.first.services[service]
}

// armFirstStart gives the run the disks of the first start, or a crash during its own.
func (w *World) armFirstStart() {
	f, s := w.first, w.startup
	if !f.done {
		return
	}
	if f.disks != nil && !w.coldStart() {
		w.sim.SetStart(w.sim.Start().Add(f.took.Truncate(time.Second) + time.Second))
		for _, n := range w.group("servers") {
			if err := f.disks[n.Name()].Write(n.disk); err != nil {
				w.sim.Misuse(fmt.Errorf("faultline: cannot restore the disk of %s: %w", n.Name(), err))
			}
		}
	}
	crashes := startup.CrashRules(w.rules)
	switch draws, cold := w.sim.Stream("start-up"), len(crashes) > 0 && w.coldStart(); {
	case w.replay != nil:
		s.Crash = slices.DeleteFunc(slices.Clone(w.replay.Faults), func(f fault.Fault) bool { return !startup.IsCrash(f) })
	case w.atSites != nil:
		s.Crash = w.enterPhase(run.StartUpPhase)
	case cold:
		s.Crash = []fault.Fault{startup.DrawCrash(draws, crashes, f.took)}
	}
	if err := w.injector.Arm(s.Crash, fault.Options{Budget: w.atSites != nil && !w.opt.Unrestricted}); err != nil {
		w.sim.Misuse(err)
	}
}

// problem describes the failure of the first start, for a run whose own start has succeeded.
func (f *firstStart) problem() string {
	return fmt.Sprintf("this start succeeded, but another start without faults failed; %sSEED=%s shows it\n%s: %s",
		env.Prefix, env.FormatSeed(firstStartSeed), f.failure.Check, f.failure.Message)
}
