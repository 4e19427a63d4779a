package faultline

import (
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
)

// starter is a node that calls start when it starts, and each for each message of its client.
type starter struct {
	kernel.Idle
	start, each func()
}

func (s *starter) Start()              { s.start() }
func (s *starter) Receive(string, any) { s.each() }

func TestGoroutinesAreFound(t *testing.T) {
	end := make(chan struct{})
	defer close(end)
	none := func() {}
	server := func() { go func() { <-end }() }
	short := func() {
		done := make(chan int)
		go close(done)
		<-done
	}
	var running sync.WaitGroup
	brief := func() {
		running.Add(1)
		go func() {
			defer running.Done()
			time.Sleep(time.Millisecond)
		}()
	}
	talk := func(c *Client) {
		for range 100 {
			c.Sleep(time.Millisecond)
			c.Send("n1", 1)
		}
	}
	for _, c := range []struct {
		name  string
		node  starter
		talk  func(c *Client)
		setup func()
		allow bool
		want  string // who starts a goroutine; empty for nobody
	}{
		{"none", starter{start: none, each: none}, talk, none, false, ""},
		{"at the start", starter{start: server, each: none}, talk, none, false, "node n1"},
		{"for each message", starter{start: none, each: brief}, talk, none, false, "node n1"},
		{"in a proc", starter{start: none, each: none}, func(*Client) { server() }, none, false, "node c1"},
		{"in a proc that goes on", starter{start: none, each: none}, func(c *Client) { server(); c.Sleep(time.Hour) }, none, false, "node c1"},
		{"allowed", starter{start: server, each: none}, talk, none, true, ""},
		{"within an event", starter{start: short, each: short}, talk, none, false, ""},
		{"in the setup", starter{start: none, each: none}, talk, server, false, ""},
	} {
		opt, err := Options{Duration: time.Second, AllowGoroutines: c.allow}.complete()
		if err != nil {
			t.Fatal(err)
		}
		x := runConfig{Config: run.Config{Seed: 1, Goroutines: true}, opt: opt, setup: func(w *World) {
			c.setup()
			w.Server("n1", func(*Node) kernel.Handler { return &c.node })
			w.Client("c1", c.talk)
			for range 100 { // procs are goroutines too
				w.Sim().Go("idle", func(p *kernel.Proc) { p.Sleep(time.Hour) })
			}
		}}.execute(time.Time{})
		running.Wait() // one that ends during the next run hides one that starts
		switch {
		case c.want == "" && x.SetupErr != nil:
			t.Errorf("%s: %v", c.name, x.SetupErr)
		case c.want == "" && x.End.Time != kernel.Time(time.Second):
			t.Errorf("%s: the run ended at %v with %v", c.name, x.End.Time, x.Failure)
		case c.want != "" && x.SetupErr == nil:
			t.Errorf("%s: no goroutine was found", c.name)
		case c.want != "":
			text := x.SetupErr.Error()
			for _, want := range []string{c.want + " starts a goroutine", "TestGoroutinesAreFound.func", "goroutines_test.go:", "World.GoServer"} {
				if !strings.Contains(text, want) {
					t.Errorf("%s: %q lacks %q", c.name, text, want)
				}
			}
		}
	}
}

// The first seed of a sweep looks for goroutines.
func TestFirstSeedFindsGoroutines(t *testing.T) {
	o := runScenario(t, "goroutine")
	if o.wants(t, "starts a goroutine, and what that does is not simulated", "started in github.com/hmdsefi/faultline/faultline.hangScenarios.func"); !o.failed || len(o.seedsRun()) != 1 {
		t.Errorf("it passed, or ran %d seeds", len(o.seedsRun()))
	}
}
