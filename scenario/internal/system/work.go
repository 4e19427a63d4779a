package system

import "time"

// A service computes more between two events than the runtime estimates. Routers, validators and ORMs add to that, and
// they also make a start slow. So the work of the start gives the weight of all other work.
const (
	leastWeight = 2                // services on net/http alone take 2 to 3 times the estimate
	mostWeight  = 4                // services on gin, chi, gorm and pop take 3 to 7 times
	plainStart  = time.Millisecond // each such work of the start adds 1
	raceWeight  = 5                // how much slower the race detector makes a program
)

// Weight returns how many times its estimate the Go code of the system takes. Call it when the system has started.
func (s *System) Weight() int {
	weight := min(leastWeight+int(s.Programs.Runtime.Work()/plainStart), mostWeight)
	if HasRaceDetector {
		return raceWeight * weight
	}
	return weight
}
