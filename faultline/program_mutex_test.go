package faultline

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simdisk"
)

// guardedPair is state that a program shares with checks. Its halves differ only while the program has its lock.
type guardedPair struct {
	ofProgram, ofCheck sync.Locker
	left, right        int
	looks              int
}

// keepChanging holds the lock for most of the time, and at each whole second.
func (p *guardedPair) keepChanging(*Node) {
	time.Sleep(30 * time.Millisecond)
	for {
		p.ofProgram.Lock()
		p.left++
		time.Sleep(90 * time.Millisecond)
		p.right++
		p.ofProgram.Unlock()
		time.Sleep(10 * time.Millisecond)
	}
}

func (p *guardedPair) areEqual() error {
	p.ofCheck.Lock()
	defer p.ofCheck.Unlock()
	p.looks++
	if p.left != p.right {
		return fmt.Errorf("%d is not %d", p.left, p.right)
	}
	return nil
}

func newGuardedPair() *guardedPair {
	var mu sync.Mutex
	return &guardedPair{ofProgram: &mu, ofCheck: &mu}
}

var pairOptions = Options{Duration: 3 * time.Second, QuietFor: time.Second, Timeout: 5 * time.Second}

// lockingChecks add each kind of check that can fail a run.
var lockingChecks = map[string]func(w *World, check func() error){
	"invariant":  func(w *World, check func() error) { w.Invariant("equal", func(*Node) error { return check() }) },
	"final":      func(w *World, check func() error) { w.Final("equal", check) },
	"eventually": func(w *World, check func() error) { w.Eventually("equal", time.Second, check) },
	"progress": func(w *World, check func() error) {
		w.GoClient("client", func(*Client) { select {} })
		w.Progress("equal", time.Second, func(time.Duration) error { return check() })
	},
}

// failureOf runs a server, and returns the failure of the run.
func failureOf(t *testing.T, server func(*Node), add func(*World)) *kernel.Failure {
	t.Helper()
	out, err := Once(pairOptions, 1, func(w *World) {
		w.GoServer("holder", server)
		add(w)
	})
	if err != nil {
		t.Fatal(err)
	}
	return out.Failure
}

func TestCheckComesBackForMutex(t *testing.T) {
	ContinueSimulated(t)
	locks := map[string]func(rw *sync.RWMutex) (ofProgram, ofCheck sync.Locker){
		"mutex":         func(*sync.RWMutex) (_, _ sync.Locker) { mu := new(sync.Mutex); return mu, mu },
		"two writers":   func(rw *sync.RWMutex) (_, _ sync.Locker) { return rw, rw },
		"check reads":   func(rw *sync.RWMutex) (_, _ sync.Locker) { return rw, rw.RLocker() },
		"program reads": func(rw *sync.RWMutex) (_, _ sync.Locker) { return rw.RLocker(), rw },
	}
	for kind, add := range lockingChecks {
		for lock, lockers := range locks {
			var p guardedPair
			p.ofProgram, p.ofCheck = lockers(new(sync.RWMutex))
			if f := failureOf(t, p.keepChanging, func(w *World) { add(w, p.areEqual) }); f != nil || p.looks == 0 {
				t.Errorf("%s, %s: the failure is %v after %d looks; want none, and a look", kind, lock, f, p.looks)
			}
		}
	}
}

func TestCheckStillFailsBehindMutex(t *testing.T) {
	ContinueSimulated(t)
	for kind, add := range lockingChecks {
		p := newGuardedPair()
		isWrong := func() error { return errors.Join(p.areEqual(), errors.New("it is wrong")) }
		if f := failureOf(t, p.keepChanging, func(w *World) { add(w, isWrong) }); f == nil || !strings.HasSuffix(f.Message, "it is wrong") {
			t.Errorf("%s: the failure is %v; want that of the check", kind, f)
		}

		p = newGuardedPair()
		keepsLock := func(*Node) {
			for p.ofProgram.Lock(); ; {
				time.Sleep(100 * time.Millisecond)
			}
		}
		if f := failureOf(t, keepsLock, func(w *World) { add(w, p.areEqual) }); f == nil || !strings.Contains(f.Message, "keeps locked") {
			t.Errorf("%s: the failure is %v; want a mutex that stays locked", kind, f)
		}
	}
}

// An invariant that looks only at the node of an event must not miss a node.
func TestInvariantCatchesUpWithNodes(t *testing.T) {
	ContinueSimulated(t)
	p, isBroken := newGuardedPair(), false
	f := failureOf(t, p.keepChanging, func(w *World) {
		w.GoClient("breaker", func(*Client) {
			time.Sleep(time.Second)
			isBroken = true
			select {}
		})
		w.Invariant("whole", func(n *Node) error {
			if err := p.areEqual(); err != nil || n == nil || n.Name() != "breaker" || !isBroken {
				return err
			}
			return errors.New("it is broken")
		})
	})
	if f == nil || f.Message != "it is broken" {
		t.Errorf("the failure is %v; want that of the invariant", f)
	}
}

// A check that gives up at its second mutex must not keep the first.
func TestCheckLeavesNoMutexLocked(t *testing.T) {
	ContinueSimulated(t)
	var mu sync.Mutex
	var read, written sync.RWMutex
	p, rounds := newGuardedPair(), 0
	f := failureOf(t, p.keepChanging, func(w *World) {
		w.GoClient("other", func(*Client) {
			for ; ; rounds++ {
				for _, l := range []sync.Locker{&mu, &read, &written} {
					l.Lock()
					time.Sleep(time.Millisecond)
					l.Unlock()
				}
				time.Sleep(50 * time.Millisecond)
			}
		})
		w.Invariant("equal", func(*Node) error {
			mu.Lock()
			read.RLock()
			written.Lock()
			err := p.areEqual()
			written.Unlock()
			read.RUnlock()
			mu.Unlock()
			return err
		})
	})
	if f != nil || rounds < 50 {
		t.Errorf("the failure is %v after %d rounds; want none, and 50 rounds", f, rounds)
	}
}

func TestOtherCallbacksDoNotWaitForMutex(t *testing.T) {
	ContinueSimulated(t)
	callbacks := map[string]func(w *World, holds func() bool){
		"sometimes": func(w *World, holds func() bool) { w.Sometimes("unequal", func() bool { return !holds() }) },
		"role": func(w *World, holds func() bool) {
			w.Role("leader", func(*Node) bool { return holds() })
			for _, at := range []time.Duration{time.Second, 1025 * time.Millisecond} {
				w.Script(fault.Fault{Kind: fault.Isolate, At: at, For: time.Millisecond, Target: fault.Target{Group: "servers", Role: "leader"}})
			}
		},
		"state": func(w *World, holds func() bool) {
			w.State("unequal", func() bool { return !holds() })
			w.Script(fault.Fault{Kind: fault.Kill, When: fault.Trigger{State: "unequal"}, Target: fault.Target{Group: "servers"}})
		},
		"restarts": func(w *World, holds func() bool) {
			counting(true, false, nil)(w)
			w.Restarts("equal", func(*Node, *simdisk.Volume) error { holds(); return nil })
		},
	}
	for kind, add := range callbacks {
		p := newGuardedPair()
		holds := func() bool { return p.areEqual() == nil }
		if f := failureOf(t, p.keepChanging, func(w *World) { add(w, holds) }); f != nil || p.looks == 0 {
			t.Errorf("%s: the failure is %v after %d looks; want none, and a look", kind, f, p.looks)
		}
	}
}

// A goroutine stalls with the mutex of the test, although it never waits there.
func TestStallWithMutexIsNoFailure(t *testing.T) {
	Run(t, Options{Seeds: 20, Duration: 2 * time.Second}, func(w *World) {
		p := newGuardedPair()
		w.GoServers(2, func(*Node) {
			for range time.Tick(10 * time.Millisecond) {
				p.ofProgram.Lock()
				p.left++
				p.right++
				p.ofProgram.Unlock()
			}
		})
		w.Invariant("equal", func(*Node) error { return p.areEqual() })
	})
}

func TestCheckThatWaitsForProgramIsNamed(t *testing.T) {
	needsPrograms(t)
	if os.Getenv("IS_CHILD") != "" {
		Run(t, Options{Seeds: 1, Timeout: 3 * time.Second}, func(w *World) {
			ticks := make(chan bool)
			w.GoServer("ticker", func(*Node) {
				for range time.Tick(time.Second) {
					ticks <- true
				}
			})
			w.Invariant("it ticks", func(*Node) error {
				if w.Sim().Now().Sub(0) >= time.Second {
					<-ticks
					<-ticks
				}
				return nil
			})
		})
		return
	}
	child := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
	child.Env = append(cleanEnv(), "IS_CHILD=1", "FAULTLINE_ARTIFACTS=off")
	output, _ := child.CombinedOutput() // it fails
	o := outcome{text: string(output)}
	o.wants(t, "faultline: timeout at 1", `the function of "it ticks" waits for a channel`, "guard it with a mutex", "program_mutex_test.go:")
}
