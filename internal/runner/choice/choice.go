// Package choice names the choices of a schedule that are not the fate of a message or of a
// disk operation: which operations clients carry out, and what a whole run shares.
package choice

import (
	"strings"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/previous"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo/gofs"
)

// Names of choice points. They are stored in schedules and hashed in traces, so they never
// change. fault.Schedule.Count knows them too.
const (
	// Clients holds the [LoadMode] of a run.
	Clients = "run/clients"
	// Jitter is 1 if every message takes exactly the latency of its link.
	Jitter = "run/jitter"
	// InstantFiles is 1 if the file operations of programs take no time, as in a systematic search.
	InstantFiles = gofs.InstantChoice
	// Start holds the nanoseconds from midnight before Options.Start to the start of the wall clocks.
	Start = "clock/start"
	// ColdStart is 1 if the run begins with empty disks.
	ColdStart = "setup/cold start"
	// Baseline is the only choice in the schedule of a workload's first run. The seed decides which first run that is.
	Baseline = "setup/baseline"
	// Soak is the number of the outage that a workload repeats after its checks, to see whether anything grows with it.
	Soak = "setup/repeated outage"
	// Race is 1 if two steps of a scenario run at once. Its key says which steps, and how.
	Race = "setup/two steps at once"
	// Trial is 1 if a scenario sends its requests in another special way. Its key says how.
	Trial = "setup/trial of a scenario"
	// AroundOutage is 1 if a scenario sends its steps around the outage of a replica.
	AroundOutage = "setup/steps around an outage"
	// UpgradePrefix begins the choice that is 1 if a scenario begins with an old release. The commit follows.
	UpgradePrefix = previous.ChoicePrefix
	// OldStepPrefix begins a choice that is 1 if that release gets a step. The step's name follows, and the key
	// identifies it.
	OldStepPrefix = "setup/the old release gets "
	// OldReads is 1 if that release also gets the reads.
	OldReads = "setup/reads before the upgrade"
	// Rolling is 1 if the upgrade replaces one replica first.
	Rolling = "setup/the upgrade replaces one replica first"
	// OldReplicaPrefix begins a choice that is 1 if an old replica gets a step while both releases
	// are running. The step's name follows, and the key identifies the step.
	OldReplicaPrefix = "setup/during the upgrade, an old replica gets "
	// OperationPrefix begins the names of a client's choices: work/<client>/op and
	// work/<client>/plain.
	OperationPrefix = "work/"
	// OperationSuffix ends the choice that holds the virtual time at which an operation
	// begins. The default, 0, leaves the operation out. An operation draws from its own
	// number, so leaving out one does not affect the others.
	OperationSuffix = "/op"
	// MinimalSuffix ends the choice that is 1 if an operation draws minimal random values.
	MinimalSuffix = "/plain"
)

// LoadMode says which operations the clients carry out.
type LoadMode int64

// The load modes. Schedules store their numbers.
const (
	// LoadFree lets the programs of the clients decide.
	LoadFree LoadMode = iota
	// LoadListed carries out the operations that the schedule lists. Liveness is not checked.
	LoadListed
	// LoadListedThenFree carries out the listed operations; then the programs decide.
	LoadListedThenFree
	// LoadListedThenQuiet is like LoadListedThenFree, but the programs wait for the quiet
	// phase.
	LoadListedThenQuiet
)

// LoadModeOf returns the load mode of a schedule.
func LoadModeOf(s *fault.Schedule) LoadMode {
	if s == nil {
		return LoadFree
	}
	for _, c := range s.Choices {
		if c.Point == Clients {
			return LoadMode(c.Value)
		}
	}
	return LoadFree
}

// Operation identifies one operation of a run.
type Operation struct {
	Client string // name of the client's node
	N      uint64 // number, from 1
}

// IsOperation reports whether a choice is an operation of a client, and returns the client.
func IsOperation(c kernel.Choice) (client string, is bool) {
	client, is = strings.CutPrefix(c.Point, OperationPrefix)
	if !is {
		return "", false
	}
	return strings.CutSuffix(client, OperationSuffix)
}

// IsMinimal reports whether a choice makes an operation draw minimal random values, and
// returns the client.
func IsMinimal(c kernel.Choice) (client string, is bool) {
	client, is = strings.CutPrefix(c.Point, OperationPrefix)
	if !is {
		return "", false
	}
	return strings.CutSuffix(client, MinimalSuffix)
}

// IsShared reports whether a choice is about the whole run.
func IsShared(c kernel.Choice) bool {
	return c.Point == Clients || c.Point == Jitter || c.Point == InstantFiles
}

// IsRace reports whether a choice sends two steps of a scenario at once.
func IsRace(c kernel.Choice) bool { return c.Point == Race }

// IsTrial reports whether a choice says how a scenario sends its requests.
func IsTrial(c kernel.Choice) bool { return c.Point == Race || c.Point == Trial || OfUpgrade(c) }

// OfUpgrade reports whether a choice says what happens around the upgrade of a scenario.
func OfUpgrade(c kernel.Choice) bool {
	return strings.HasPrefix(c.Point, UpgradePrefix) || strings.HasPrefix(c.Point, OldStepPrefix) ||
		strings.HasPrefix(c.Point, OldReplicaPrefix) || c.Point == OldReads || c.Point == Rolling
}

// OfSetup reports whether a choice is a value that the test's setup has drawn.
func OfSetup(c kernel.Choice) bool { return strings.HasPrefix(c.Point, "setup/") }

// OfScheduler reports whether a choice is a decision of a program's goroutine scheduler.
func OfScheduler(c kernel.Choice) bool { return strings.HasPrefix(c.Point, "go/") }

// OfSoak reports whether a choice makes its run a soak run.
func OfSoak(c kernel.Choice) bool { return c.Point == Soak }

// OfNetwork reports whether a choice is the fate of a message.
func OfNetwork(c kernel.Choice) bool { return strings.HasPrefix(c.Point, "net/") }
