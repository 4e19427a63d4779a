package suite

import (
	"os"
	"slices"
	"strings"
	_ "unsafe" // for go:linkname

	"github.com/hmdsefi/faultline/internal/protocol"
)

// A test that uses a server of --with never runs against a real server at that port, whose data it could delete. The
// simulation may have ended before the test got to its server. So the patched package net refuses such a dial too.

// onFence is called for such a dial.
//
//go:linkname onFence net.simFenceHook
var onFence func()

// markRunner lets the calling goroutine, and those that it starts, start processes. The patched package syscall refuses
// that to all others, because an initializer or its goroutine could run a program such as psql.
//
//go:linkname markRunner runtime.simMarkRunner
var markRunner func()

func endAtFence() {
	protocol.Send(stdout, protocol.Fenced, "")
	os.Exit(1)
}

// usesServer reports whether any part of a test function has dialed a server of --with.
func (n *node) usesServer() bool {
	return slices.ContainsFunc(slices.Collect(n.family()), func(below *node) bool { return below.result.UsedServer })
}

// judgeFenced is judge for a process that has ended at the fence. The function that has dialed does not run on the real machine.
func (c *coordinator) judgeFenced(r *nativeRun, functions []*node) (left []*node) {
	var ended, running []*node
	for _, n := range functions {
		switch test := r.byName[n.name()]; {
		case test == nil:
			left = append(left, n)
		case test.running == 0:
			ended = append(ended, n)
		default:
			running = append(running, n)
		}
	}
	r.fenced, r.err = false, nil
	if len(ended) > 0 {
		c.judge(r, ended)
	}
	switch len(running) {
	case 0: // TestMain has dialed
		running, left = left, nil
	case 1:
	default: // any of these parallel tests may have dialed
		for _, n := range running {
			c.runUntilJudged([]*node{n})
		}
		return left
	}
	for _, n := range running {
		n.result.UsedServer = true
		c.judgeBeforeFence(r, n)
	}
	return left
}

// judgeBeforeFence fails a function for the subtests that have failed before it has dialed.
func (c *coordinator) judgeBeforeFence(r *nativeRun, function *node) {
	failed := slices.DeleteFunc(slices.Clone(r.tests), func(t *nativeTest) bool {
		return !t.hasFailed() || !strings.HasPrefix(t.Name, function.name()+"/")
	})
	if len(failed) > 0 {
		c.judgeNatively(function, append(failed, r.byName[function.name()]))
	}
}
