// Package holdings counts the goroutines, connections and files of the servers, by the lines that have made them.
package holdings

import (
	"os"
	"path"

	"github.com/hmdsefi/faultline/internal/runner/world/machines"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simdisk"
	"github.com/hmdsefi/faultline/simgo"
)

// Files are files on a disk that still have the name with which a program has made them. A program usually renames a file
// that it means to keep.
const Files simgo.Resource = "files"

// Counter follows the programs of one run.
type Counter struct {
	runtime *simgo.Runtime
	servers []*machines.Machine
	made    map[file]simgo.Holding
}

type file struct {
	node *kernel.Node
	path string
}

// Watch begins to follow the servers. Call it before their programs start.
func Watch(m *machines.Set, rt *simgo.Runtime) *Counter {
	c := &Counter{runtime: rt, servers: m.Group(machines.Servers), made: map[file]simgo.Holding{}}
	m.Sim.OnCall(func(kernel.Site) {}) // the goroutines of libraries then know for which line they work
	rt.CountDescriptors()
	for _, server := range c.servers {
		server.Disk.OnOp(func(op simdisk.Op, when simdisk.When) {
			if p := simgo.Current(); p != nil && when == simdisk.Before && op.Kind == simdisk.Open && op.Flag&os.O_CREATE != 0 {
				c.made[file{server.Node, path.Join("/", op.Path)}] = p.HoldingOf(Files)
			}
		})
	}
	return c
}

// Count returns what all programs have now.
func (c *Counter) Count() map[simgo.Holding]int {
	counts := c.runtime.Holdings()
	for _, server := range c.servers {
		for _, content := range server.Disk.Contents() {
			if h, isKnown := c.made[file{server.Node, "/" + content.Path}]; isKnown {
				counts[h]++
			}
		}
	}
	return counts
}
