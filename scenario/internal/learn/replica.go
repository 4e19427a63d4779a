package learn

import (
	"slices"
	"time"

	"github.com/hmdsefi/faultline/internal/runner/world/machines"
	"github.com/hmdsefi/faultline/scenario/internal/client"
	"github.com/hmdsefi/faultline/scenario/internal/model"
)

// findSecondReplicas returns the server that each Go function reaches only with script.Call.Replica 1, or "".
func findSecondReplicas(c *client.Client) []string {
	nodes := make([]string, len(c.Reads))
	for i, read := range c.Reads {
		if read.API != nil || read.Fake != nil {
			continue
		}
		if first := c.ServerOf(read, 0); first != "" {
			if second := c.ServerOf(read, 1); second != first {
				nodes[i] = second
			}
		}
	}
	return nodes
}

// Starts returns what the setup of a run says about the start of its replicas.
func Starts(c *client.Client) model.Starts {
	startup := c.System.Startup
	return model.Starts{
		Replicas: replicaSets(c),
		Length:   startup.First.Took().Truncate(time.Second) + time.Second,
		HasPhase: startup.Exists(),
	}
}

// replicaSets returns the replicas that may start at once. It leaves out a replica that waits for another replica.
func replicaSets(c *client.Client) (sets [][]string) {
	s := c.System
	for _, set := range s.Replicas {
		isInSet := func(other *machines.Machine) bool { return slices.Contains(set, other.Name()) }
		free := slices.DeleteFunc(slices.Clone(set), func(name string) bool {
			m := s.Machine(name)
			return m.IsKeptUp || slices.ContainsFunc(s.Startup.Needs(m), isInSet)
		})
		if len(free) > 1 {
			sets = append(sets, free)
		}
	}
	return sets
}
