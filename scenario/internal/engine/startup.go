package engine

import (
	"time"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
)

// stepsAfterAStart returns a trial that lets the race detector compare the steps with what the servers do at startup.
// The first start cannot show that. The customer's node starts later, which orders all earlier work before its requests.
func stepsAfterAStart(m *model) []*trial {
	if m.afterRestart == nil {
		return nil
	}
	const name = "the steps after a start"
	t := &trial{name: name, key: kernel.KeyOf(name), isCovered: !hasRaceDetector}
	t.extraTime = m.afterRestart.stops + m.afterRestart.takes + m.lengthOf(judge.FirstSteps(len(m.steps)))
	return []*trial{t}
}

// sendAfterAStart needs no judge, because a data race fails the run by itself.
func sendAfterAStart(p *player, _ attempt) {
	p.system.restart()
	time.Sleep(p.model.afterRestart.takes + moment)
	p.sendAll(judge.FirstSteps(len(p.steps)).Steps())
}
