package simgo

// Mistakes that tests plant in the conflict relation of the reduced search. Each changes what a run has recorded.
var Mistakes = map[string]func(*Reduction){
	"a read conflicts with nothing":          mistake(modeRead, modeCheck),
	"writes commute":                         mistake(modeWrite, modeCommute),
	"a read lock conflicts with nothing":     mistake(modeCommute, modeSignal),
	"a lock only waits for the last unlock":  mistake(modeAcquire, modeCommute),
	"the assumptions hold for every program": func(s *Reduction) { s.distort = func(r *recording) { r.broken = nil } },
}

// mistake makes a search take accesses of one mode for accesses of another.
func mistake(mode, taken uint8) func(*Reduction) {
	return func(s *Reduction) {
		s.distort = func(r *recording) {
			for i := range r.accesses {
				if r.accesses[i].mode == mode {
					r.accesses[i].mode = taken
				}
			}
		}
	}
}

// SharedState lists the packages of the standard library that each process has for itself.
var SharedState = sharedState

// IsProgramVariable reports whether each process has a variable for itself.
var IsProgramVariable = isProgramVariable
