package appliedindex

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"time"

	"github.com/hmdsefi/faultline/docs/examples/bugs"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simdisk"
)

// Case returns the bug as a test. The script kills n2 right after a commit.
// Puts come faster than they are applied, so that it always is applying one.
func Case() bugs.Case {
	return bugs.Case{
		Name:     "applied-index",
		Report:   "[etcd 13766](https://github.com/etcd-io/etcd/issues/13766)",
		Needs:    "kill; tasks of a node that interleave",
		Check:    "equal index, equal state",
		Options:  faultline.Options{Duration: 4 * time.Second},
		Setup:    setup,
		Restarts: restarts,
		Script: []fault.Fault{{
			Kind: fault.Kill, When: fault.Trigger{Point: "committed", Node: "n2", Nth: 5}, For: 50 * time.Millisecond,
		}},
		Story:  []string{"n2", "kill", "put(e"},
		Within: 20,
	}
}

func setup(w *faultline.World, fixed bool) {
	agreed := &log{}
	w.Node("log", func(n *faultline.Node) kernel.Handler { agreed.node = n; return agreed })
	servers := w.Servers(3, func(n *faultline.Node) kernel.Handler { return newReplica(n, fixed) })
	w.Client("c1", putEntries)

	judged := map[*replica]int{} // up to which index
	w.Invariant("equal index, equal state", func(n *faultline.Node) error {
		r, ok := faultline.Program[*replica](n)
		if !ok || r.applied == judged[r] {
			return nil
		}
		judged[r] = r.applied
		for i, v := range agreed.values[:r.applied] {
			if i >= len(r.backend.Values) || r.backend.Values[i] != v {
				return fmt.Errorf("%s has applied %d entries, and does not have c1 put %s", n.Name(), r.applied, v)
			}
		}
		return nil
	}, servers...)
}

// restarts looks at what a replica has committed: as many values as its index says.
func restarts(w *faultline.World, _ bool) {
	bugs.Restarts(w, func(_ *faultline.Node, disk *simdisk.Volume) (b backend, err error) {
		data, err := disk.ReadFile("backend")
		if errors.Is(err, fs.ErrNotExist) {
			return b, nil
		}
		if err == nil {
			err = json.Unmarshal(data, &b)
		}
		return b, err
	}, func(_ *faultline.Node, b backend) error {
		if b.Index != len(b.Values) {
			return fmt.Errorf("it says that it has applied %d entries, and has %d", b.Index, len(b.Values))
		}
		return nil
	})
}

// putEntries puts e1, e2, … into the log, whatever becomes of them.
func putEntries(c *faultline.Client) {
	for i := 1; ; {
		c.Sleep(5 * time.Millisecond)
		value := fmt.Sprint("e", i)
		op := c.Invoke("put", value)
		if bugs.Finish(c, op, "log", i, value, 50*time.Millisecond) {
			i++
		}
	}
}
