package queue

import (
	"context"
	"fmt"
	"time"
)

// stall measures how long attempts to store something have failed. A server with a full disk stays
// connected and does not reply, so the only symptom is a long wait.
type stall struct {
	q          *Queue
	since      time.Time // when the attempts began, or the connection was last seen broken
	reconnects uint64
}

func (q *Queue) newStall() *stall {
	return &stall{q: q, since: time.Now(), reconnects: q.nc.Stats().Reconnects}
}

// failed warns once if attempts have failed for too long over an unbroken connection.
func (s *stall) failed() {
	q := s.q
	if !q.nc.IsConnected() || q.nc.Stats().Reconnects != s.reconnects {
		*s = *q.newStall()
		return
	}
	if time.Since(s.since) >= q.DeadAfter && !q.stalled.Swap(true) {
		q.say(fmt.Sprintf("the queue at %s cannot store data; waiting for it, nothing is lost. %s", q.name, fullDiskAdvice))
	}
}

// stored notes that the server has stored something. It withdraws the warning, if there was one.
func (q *Queue) stored() {
	if q.stalled.Swap(false) {
		q.say(fmt.Sprintf("the queue at %s stores data again", q.name))
	}
}

// fullDiskAdvice asks for a restart, because a server does not write again by itself.
const fullDiskAdvice = "If its disk is full, free some space and restart the server"

// Stalled returns an error while the server is connected but cannot store data.
func (q *Queue) Stalled() error {
	if !q.stalled.Load() {
		return nil
	}
	return fmt.Errorf("the queue at %s cannot store data. %s", q.name, fullDiskAdvice)
}

// untilReconnect returns a context that also ends once a lost connection is back. The library would
// keep waiting for replies that were lost with it.
func (q *Queue) untilReconnect(ctx context.Context) (context.Context, context.CancelFunc) {
	ctx, giveUp := context.WithCancel(ctx)
	before := q.nc.Stats().Reconnects
	go func() {
		for ctx.Err() == nil {
			if pause(ctx); q.nc.Stats().Reconnects != before {
				giveUp()
			}
		}
	}()
	return ctx, giveUp
}
