package runtime

import "unsafe"

// This file continues sim_access.go for channels and timers.
//
// The assumption is that a channel of struct{} without a buffer is only closed. Then the order
// of its waiting receivers does not matter, and neither does it whether a receiver has had to wait.
//
// Any other channel without a buffer is two objects: the order of its senders, and the order of its receivers. A
// send and a receive that both wait for their partner do not conflict, because it does not matter which of them
// arrives first. Every other operation accesses both objects.

// onlyCloses reports whether that is assumed of a channel.
func (r *simRecorder) onlyCloses(c *hchan) bool {
	return c.elemsize == 0 && c.dataqsiz == 0 && r.object(unsafe.Pointer(c), simIsChannel).exceptions&simExceptSend == 0
}

// simRecordChannel records an operation that either reads or writes all of a channel.
func simRecordChannel(c *hchan, writes bool) {
	if c.timer != nil {
		simRecordTimer(c.timer, true) // a look at its channel can fire it
	}
	simRecordAccess(unsafe.Pointer(c), simIsChannel, simModeOf(writes))
	if c.dataqsiz == 0 && !simRecorded.onlyCloses(c) {
		simRecordAccess(unsafe.Pointer(c), simIsSenders, simModeOf(writes))
	}
}

// simRecordCase records a send or a receive. proceeds says that it takes place or takes a place in the queue.
func simRecordCase(c *hchan, send, proceeds bool) {
	r := &simRecorded
	if send && r.onlyCloses(c) {
		r.assume(r.object(unsafe.Pointer(c), simIsChannel), simExceptSend)
	}
	drained := c.closed != 0 && c.qcount == 0
	simRecordChannel(c, proceeds && !drained && !r.onlyCloses(c))
}

// simRecordWaiting records a send or a receive that waits until it can proceed. alone says that the code under test
// does it, and that the step does nothing else before.
func simRecordWaiting(c *hchan, send, alone bool) {
	switch r := &simRecorded; {
	case r.onlyCloses(c) && !send && c.closed == 0: // the step that closes it will wake the goroutine
	case r.onlyCloses(c) && !send && !r.begun:
		simRecordAccess(unsafe.Pointer(c), simIsChannel, simModeAwait)
	case r.onlyCloses(c) || !alone || c.dataqsiz != 0 || c.closed != 0:
		simRecordCase(c, send, true)
	case send:
		simRecordAccess(unsafe.Pointer(c), simIsSenders, simModeWrite)
		r.meet(c, &c.recvq)
	default:
		simRecordAccess(unsafe.Pointer(c), simIsChannel, simModeWrite)
		r.meet(c, &c.sendq)
	}
}

// meet lets what the running goroutine does after this step come after the step in which its partner has arrived.
func (r *simRecorder) meet(c *hchan, partners *waitq) {
	for s := partners.first; s != nil; s = s.next {
		if !s.isSelect || s.g.selectDone.Load() == 0 {
			getg().sim.metIn, r.meetsAt = s.g.sim.lastStep, uintptr(unsafe.Pointer(c))
			return
		}
	}
}

// simBeforeTransfer is called before a send or a receive that is no case of a select.
func simBeforeTransfer(c *hchan, send, block bool) {
	switch {
	case c == nil:
	case block:
		simRecordWaiting(c, send, simRecorded.direct)
	default:
		simRecordCase(c, send, simCaseReady(c, send))
	}
}

// simRecordClose records that a channel is closed.
func simRecordClose(c *hchan) {
	simRecordChannel(c, true)
	simRecordAccess(unsafe.Pointer(c), simIsChannel, simModeSignal)
}

// simRecordSelect records a select whose cases are in their final order. It takes the first that is ready. If
// none is, and it blocks, it takes a place in the queue of each channel.
func simRecordSelect(scases []scase, pollorder []uint16, nsends int, block bool) {
	taken := -1
	for _, i := range pollorder {
		if simCaseReady(scases[i].c, int(i) < nsends) {
			taken = int(i)
			break
		}
	}
	main := -1
	if block && simRecorded.direct {
		main = simMainCase(scases, pollorder, nsends)
	}
	if main >= 0 {
		simRecordWaiting(scases[main].c, main < nsends, true)
	}
	for _, i := range pollorder {
		switch c, waits := scases[i].c, taken < 0 && block; {
		case int(i) == main:
		case c.timer != nil && c.qcount == 0 && int(i) >= nsends:
			simRecordTimer(c.timer, false)
			if waits {
				simRecordAccess(unsafe.Pointer(c), simIsChannel, simModeWrite) // its queue
			}
		default:
			simRecordCase(c, int(i) < nsends, int(i) == taken || waits)
		}
	}
}

// simMainCase returns the case for which a select waits as a plain send or receive would, or -1. The other
// cases must be ways to give up that are not ready: timers, and beside a transfer, channels that are only closed.
func simMainCase(scases []scase, pollorder []uint16, nsends int) int {
	var transfers, signals, transfer, signal int
	givesUp := false
	for _, i := range pollorder {
		switch c, send := scases[i].c, int(i) < nsends; {
		case !send && c.timer != nil:
			if c.qcount > 0 {
				return -1
			}
		case !send && simRecorded.onlyCloses(c):
			signals, signal, givesUp = signals+1, int(i), givesUp || c.closed != 0
		default:
			transfers, transfer = transfers+1, int(i)
		}
	}
	switch {
	case transfers == 1 && !givesUp:
		return transfer
	case transfers == 0 && signals == 1:
		return signal
	}
	return -1
}

// simRecordWake records that the current step ends the wait of a goroutine. That takes a select out of the
// queues of all its channels.
func simRecordWake(gp *g) {
	r := &simRecorded
	met := r.meetsAt
	r.meetsAt = 0
	r.wake(gp)
	for s := simNextCase(gp, nil); s != nil; s = simNextCase(gp, s) {
		switch c := s.c.get(); {
		case c == nil:
		case c.timer != nil:
			simRecordTimer(c.timer, false)
		case uintptr(unsafe.Pointer(c)) == met:
			met = 0 // the partner has recorded this case, but not a second case with the channel
		default:
			simRecordChannel(c, !r.onlyCloses(c))
		}
	}
}

// simNextCase returns the first case of a waiting select, or the case after another. It returns nil after the last case.
// The goroutine's own list is sorted by address, which differs between runs.
func simNextCase(gp *g, after *sudog) (next *sudog) {
	for s := gp.waiting; s != nil && s.isSelect; s = s.waitlink {
		if (after == nil || s.ticket > after.ticket) && (next == nil || s.ticket < next.ticket) {
			next = s
		}
	}
	return next
}

// simRecordSelectTimers records the timers of a select that has waited, before the select visits them by address.
func simRecordSelectTimers(scases []scase, pollorder []uint16) {
	for _, i := range pollorder {
		if t := scases[i].c.timer; t != nil {
			simAfterTimerWait(t)
		}
	}
}

// simRecordTimer records an operation on a timer. It can change what the root of a group fires next.
func simRecordTimer(t *timer, writes bool) {
	simRecorded.turnAside()
	simRecordAccess(unsafe.Pointer(t), simIsOther, simModeOf(writes))
	if t.sim.group != nil {
		simRecordAccess(unsafe.Pointer(&t.sim.group.timers), simIsOther, simModeRead)
	}
}

// simBeforeTimer is called before a timer is stopped or reset.
func simBeforeTimer(t *timer) {
	if simBeforeLibrary(); simRecords() {
		simRecordTimer(t, true)
	}
}

// simAfterTimerWait is called when a goroutine goes on after it has waited for the channel of a timer. Until then it
// counts as waiting, and that changes what a Reset does.
func simAfterTimerWait(t *timer) {
	if simRecords() {
		simRecordTimer(t, false)
	}
}
