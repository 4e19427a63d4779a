package cluster

import (
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/kernel"
)

// smallDiskRules returns the faults of the promise SmallDisk. One leaves room for a few writes, and the other for a part
// of a large value or of a snapshot.
func smallDiskRules(phase time.Duration) fault.Rules {
	full, tight := lastingRule("small-disk", fault.FullDisk, phase), lastingRule("small-disk-with-room", fault.FullDisk, phase)
	full.Rate, tight.Rate = fault.Range{Min: 0, Max: 256}, fault.Range{Min: 256, Max: 32 << 10}
	return fault.Rules{full, tight}
}

// LimitDisk leaves some room on the disk of a server, until lift is called. refusals counts the writes that have not fit.
func (c *Cluster) LimitDisk(server *kernel.Node, room int64) (refusals func() uint64, lift func()) {
	c.cramped = append(c.cramped, server)
	effect, _ := c.Parts.Machines.Of(server).Disk.Full(max(room, 0)) // only a negative room is an error
	return effect.Affected, effect.Undo
}
