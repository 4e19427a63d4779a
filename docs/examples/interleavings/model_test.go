package interleavings

import "slices"

// This file lists the outcomes of small programs without running them. It shares nothing with the search
// of faultline, and has no reduction.

// The operations of a program. It has two atomic values, two channels and one mutex.
const (
	load = iota
	add
	lock // and read a counter that the mutex guards
	tryLock
	unlock // if the thread has the mutex
	send
	trySend
	receive // from either channel
	tryReceive
)

type operation struct{ kind, on int }

type program struct {
	threads  [][]operation
	capacity [2]int
}

const mostThreads, mostOperations = 3, 5

// outcome has the result of each operation when no thread can go on. 0 means that it has not ended.
type outcome [mostThreads][mostOperations]int

// The results that are no values.
const done, refused = -1, -2

// machine is the state of a program.
type machine struct {
	results outcome
	next    [mostThreads]int
	values  [2]int
	buffers [2][]int
	holder  int   // of the mutex, plus one
	guarded int   // counts the locks
	woken   int   // the thread that an unlock has woken and that has yet to try again, plus one
	waiting []int // threads, in the order of their wait queues
}

// outcomes returns what the schedules with up to bound preemptions lead to.
func (p *program) outcomes(bound int) map[outcome]bool {
	all := map[outcome]bool{}
	var explore func(m machine, running, left int)
	explore = func(m machine, running, left int) {
		runnable := func(t int) bool { return t >= 0 && m.next[t] < len(p.threads[t]) && !slices.Contains(m.waiting, t) }
		stuck := true
		for t := range p.threads {
			cost := 0
			if runnable(running) && t != running {
				cost = 1
			}
			if stuck = stuck && !runnable(t); runnable(t) && cost <= left {
				for _, after := range p.step(m, t) {
					explore(after, t, left-cost)
				}
			}
		}
		all[m.results] = all[m.results] || stuck
	}
	explore(machine{}, -1, bound)
	for o, final := range all {
		if !final {
			delete(all, o)
		}
	}
	return all
}

// end ends the current operation of a thread.
func (p *program) end(m *machine, t, result int) {
	m.results[t][m.next[t]] = result
	m.next[t]++
	m.waiting = slices.DeleteFunc(slices.Clone(m.waiting), func(w int) bool { return w == t })
	if rest := p.threads[t][m.next[t]:]; len(rest) > 0 && rest[0].kind == unlock && m.holder != t+1 {
		p.end(m, t, refused)
	}
}

// waiter returns the first thread that waits in an operation, or -1.
func (p *program) waiter(m *machine, kind, on int) int {
	for _, t := range m.waiting {
		if o := p.threads[t][m.next[t]]; o.kind == kind && (kind != send || o.on == on) {
			return t
		}
	}
	return -1
}

// message is what an operation sends.
func message(t, index int) int { return 10*(t+1) + index }

// step returns the states after the next operation of a thread. A select can lead to two.
func (p *program) step(m machine, t int) []machine {
	switch o := p.threads[t][m.next[t]]; o.kind {
	case load:
		p.end(&m, t, m.values[o.on]+1)
	case add:
		m.values[o.on]++
		p.end(&m, t, m.values[o.on])
	case lock, tryLock, unlock:
		p.useMutex(&m, t, o.kind)
	case send, trySend:
		p.send(&m, t, o)
	case tryReceive:
		if !p.receive(&m, t, o.on) {
			p.end(&m, t, refused)
		}
	case receive:
		var ready []machine
		for on := range 2 {
			if after := m; p.receive(&after, t, on) {
				ready = append(ready, after)
			}
		}
		if ready != nil {
			return ready
		}
		m.waiting = append(slices.Clone(m.waiting), t)
	}
	return []machine{m}
}

// useMutex does what Go does: an unlock wakes the first waiter, which competes with threads that arrive.
func (p *program) useMutex(m *machine, t, kind int) {
	woken := m.woken == t+1
	if woken {
		m.woken = 0
	}
	switch {
	case kind == unlock:
		m.holder = 0
		if w := p.waiter(m, lock, 0); w >= 0 && m.woken == 0 {
			m.woken, m.waiting = w+1, slices.DeleteFunc(slices.Clone(m.waiting), func(x int) bool { return x == w })
		}
		p.end(m, t, done)
	case m.holder == 0:
		m.holder = t + 1
		m.guarded++
		p.end(m, t, m.guarded)
	case kind == tryLock:
		p.end(m, t, refused)
	case woken:
		m.waiting = append([]int{t}, m.waiting...)
	default:
		m.waiting = append(slices.Clone(m.waiting), t)
	}
}

func (p *program) send(m *machine, t int, o operation) {
	switch w := p.waiter(m, receive, o.on); {
	case w >= 0:
		p.end(m, w, message(t, m.next[t]))
		p.end(m, t, done)
	case len(m.buffers[o.on]) < p.capacity[o.on]:
		m.buffers[o.on] = append(slices.Clone(m.buffers[o.on]), message(t, m.next[t]))
		p.end(m, t, done)
	case o.kind == trySend:
		p.end(m, t, refused)
	default:
		m.waiting = append(slices.Clone(m.waiting), t)
	}
}

// receive reports false, and changes nothing, if the channel is not ready.
func (p *program) receive(m *machine, t, on int) bool {
	queue := slices.Clone(m.buffers[on])
	if w := p.waiter(m, send, on); w >= 0 {
		queue = append(queue, message(w, m.next[w]))
		p.end(m, w, done)
	}
	if len(queue) == 0 {
		return false
	}
	m.buffers[on] = queue[1:]
	p.end(m, t, queue[0])
	return true
}
