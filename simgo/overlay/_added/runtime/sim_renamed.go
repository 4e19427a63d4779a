//go:build go1.28

package runtime

// The added files use the names of the oldest supported release. Go 1.28 has renamed these.

type sudog = waitingG

func releaseSudog(s *sudog) { releaseWaitingG(s) }

func (q *waitq) dequeueSudoG(s *sudog) { q.dequeueWaitingG(s) }
