package runtime

// Go chooses among the ready cases of a select uniformly, and programs rely on that. So a simulation may pass over a
// ready case only for as long as chance plausibly would. After that the select has no choice, and takes that case. This
// holds for the default schedule, for seeds, for replays and for each systematic search.
//
// A case that is one of n ready cases earns 1/n of a turn. It is overdue when its turns fall short of its earnings by
// about 4.5 standard deviations, either since its last turn or in total. One of two cases is then passed over 20 times
// in a row at most, which Go does once in a million tries. Each case has an account for each goroutine, and an account
// for all goroutines of its process together.

// simOverdue is the square of that number of standard deviations.
const simOverdue = 20

// simTurn is one turn in a simDebt. Sums of integers are the same on all processors.
const simTurn = 1 << 20

// simDebt is how many turns a case is owed, and the variance of that number under a uniform choice.
type simDebt struct{ owed, variance int64 }

// earn notes that the case is one of n ready cases.
func (d *simDebt) earn(n int64) {
	d.owed += simTurn / n
	d.variance += simTurn * (n - 1) / (n * n)
}

// urgency returns the square of the debt in standard deviations.
func (d simDebt) urgency() float64 {
	if d.owed <= 0 {
		return 0
	}
	return float64(d.owed) * float64(d.owed) / float64(d.variance) / simTurn
}

// simAccount is a slot of the hash table simAccounts.
type simAccount struct {
	key           uint64
	epoch         uint64 // the slot is empty unless this is the epoch of the table
	streak, total simDebt
}

// simAccounts has the accounts of the current run. There is one simulation at a time.
var simAccounts simAccountTable

type simAccountTable struct {
	epoch uint64
	used  int
	slots [1 << 15]simAccount
}

func (t *simAccountTable) clear() { t.epoch, t.used = t.epoch+1, 0 }

// find returns an account, and opens it if it is new. A full table begins again, because most of its accounts
// belong to goroutines that have ended.
func (t *simAccountTable) find(key uint64) *simAccount {
	if t.used > len(t.slots)*3/4 {
		t.clear()
	}
	for i := key; ; i++ {
		a := &t.slots[i%uint64(len(t.slots))]
		if a.epoch != t.epoch {
			*a = simAccount{key: key, epoch: t.epoch}
			t.used++
		}
		if a.key == key {
			return a
		}
	}
}

// simAccountHolders names a select statement in one goroutine, and in its whole process.
type simAccountHolders [2]uint64

// simHoldersAt returns the holders for the select at pc. They are the same in each build of a program.
func simHoldersAt(gp *g, pc uintptr, cases int) simAccountHolders {
	place, at := simPlaceAt(pc) // 0 in the standard library
	statement := simMix(place, uint64(simSiteAt(at).function)<<32|uint64(cases))
	inProcess := simMix(statement, uint64(gp.sim.process))
	return simAccountHolders{simMix(inProcess, gp.sim.id), inProcess}
}

// urgency says how overdue a case is, see simOverdue.
func (h simAccountHolders) urgency(index uint16) (most float64) {
	for _, holder := range h {
		a := simAccounts.find(simMix(holder, uint64(index)))
		most = max(most, a.streak.urgency(), a.total.urgency())
	}
	return most
}

// book notes that a case was one of several ready cases.
func (h simAccountHolders) book(index uint16, ready uint32, taken bool) {
	for _, holder := range h {
		a := simAccounts.find(simMix(holder, uint64(index)))
		a.streak.earn(int64(ready))
		a.total.earn(int64(ready))
		if taken {
			a.streak = simDebt{}
			a.total.owed -= simTurn
		}
	}
}

// simChooseFairly is simChooseCase for the ready cases of the select at pc, unless one of them is overdue.
func simChooseFairly(gp *g, pc uintptr, s simSelect, ready uint32) (v uint32) {
	holders, most := simHoldersAt(gp, pc, len(s.cases)), 0.0
	for number, at := range s.readyCases {
		if urgency := holders.urgency(s.order[at]); urgency > most {
			v, most = number, urgency
		}
	}
	if most < simOverdue {
		v = simChooseCase(gp, simChooseSelect, ready)
	} else {
		simCount(gp, simChooseSelect) // later choices keep their names
		simRecorded.turnAside()
	}
	for number, at := range s.readyCases {
		holders.book(s.order[at], ready, number == v)
	}
	return v
}
