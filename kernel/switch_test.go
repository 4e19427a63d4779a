package kernel

import (
	"fmt"
	"testing"
	"time"
)

// TestSwitch keeps a variable for each node and one for the rest, as a program has
// package variables, and looks which one each piece of code finds.
func TestSwitch(t *testing.T) {
	at := "caller"
	s := New(Config{Switch: func(n *Node) {
		if at = "world"; n != nil {
			at = n.Name()
		}
	}})
	found := map[string]string{}
	look := func(who string) { found[who] = at }
	a := s.AddNode("a", func(n *Node) Handler {
		n.AfterFunc(sec, func() { look("timer of a") })
		n.Go("p", func(p *Proc) { p.Sleep(2 * sec); look("proc of a") })
		return Idle{}
	})
	s.AddNode("b", func(*Node) Handler { look("start of b"); return Idle{} })
	s.After(sec, func() { look("event of the world") })
	s.Invariant("i", func(n *Node) error {
		if at != "world" {
			return fmt.Errorf("the invariant found the variables of %s", at)
		}
		return nil
	})
	mustStop(t, s.RunFor(3*sec), StopTime)
	look("after Run")
	if err := s.Enter(a, 1, func() { look("entered a") }); err != nil {
		t.Error(err)
	}
	look("after Enter")
	s.Schedule(s.Now(), a, ThisBoot, Func(func() { look("step of a") }))
	s.Step()
	look("after Step")
	for who, where := range map[string]string{
		"start of b": "b", "timer of a": "a", "proc of a": "a", "entered a": "a", "step of a": "a",
		"event of the world": "world", "after Run": "world", "after Enter": "world", "after Step": "world",
	} {
		want(t, who, found[who], where)
	}
}

// TestSwitchForChecks: nothing changes places for a check that is not called.
func TestSwitchForChecks(t *testing.T) {
	order := ""
	s := New(Config{Switch: func(n *Node) {
		if n == nil {
			order += " world"
		} else {
			order += fmt.Sprint(" ", n.Name(), "@", n.Sim().Now())
		}
	}})
	s.AddNode("a", func(n *Node) Handler {
		for i := range 4 {
			n.AfterFunc(time.Duration(i+1)*sec, func() {})
		}
		return Idle{}
	})
	s.Invariant("i", func(*Node) error { return HoldsUntil(3 * sec) })
	mustStop(t, s.RunFor(4*sec), StopTime)
	want(t, "order", order, " a@0s world a@1s a@2s a@3s world a@4s world world")
}

// TestObserveSwitchesNothing: an observer sees each event, and an invariant after it still gets the world's variables.
func TestObserveSwitchesNothing(t *testing.T) {
	order := ""
	s := New(Config{Switch: func(n *Node) {
		if n == nil {
			order += " world"
		}
	}})
	s.AddNode("a", func(n *Node) Handler {
		n.AfterFunc(sec, func() {})
		n.AfterFunc(2*sec, func() {})
		return Idle{}
	})
	s.Observe(func(*Node) { order += fmt.Sprint(" ", s.Now()) })
	s.Invariant("i", func(*Node) error { return HoldsUntil(2 * sec) })
	mustStop(t, s.RunFor(2*sec), StopTime)
	want(t, "order", order, " 0s world 1s 2s world world")
}
