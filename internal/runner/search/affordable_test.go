package search

import (
	"testing"
	"time"

	"github.com/hmdsefi/faultline/artifact"
)

func TestWorkersGetOnlyTheRunsThatARowAffords(t *testing.T) {
	for least, want := range map[int]int{0: 3, 20: 19} {
		all := &seeds{at: func(i int) artifact.Run { return artifact.Run{Seed: uint64(i)} }, end: 100}
		p := newPlan(10*time.Second, []row{{strategy: all, share: 10 * time.Second, least: least}})
		p.Next()
		p.Learn(&Outcome{Work: 3 * time.Second})
		if p.Next(); p.Affordable() != want {
			t.Errorf("a row of at least %d runs affords %d more, want %d", least, p.Affordable(), want)
		}
	}
}
