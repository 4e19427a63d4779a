//go:build linux

package deploytest

import (
	"fmt"
	"os"
	"os/signal"
	"syscall"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
)

// diary has what programs have noted, with the virtual time.
type diary []string

// note rounds the time down, because a goroutine may stall.
func (d *diary) note(n *faultline.Node, what any) {
	*d = append(*d, fmt.Sprint(n.Sim().Now().Sub(0).Truncate(500*time.Millisecond), " ", n.Name(), " ", what))
}

// slowToStop is a program that takes some time to exit after SIGTERM.
func (d *diary) slowToStop(version string, takes time.Duration) func(*faultline.Node) {
	return func(n *faultline.Node) {
		stop := make(chan os.Signal, 1)
		signal.Notify(stop, syscall.SIGTERM)
		d.note(n, version)
		d.note(n, <-stop)
		time.Sleep(takes)
		d.note(n, "exits")
	}
}

func (d *diary) withoutHandler(n *faultline.Node) {
	d.note(n, "starts")
	time.Sleep(time.Hour)
}

func TestTerminate(t *testing.T) {
	terminate := fault.Fault{Kind: fault.Terminate, At: time.Second, For: time.Second, Grace: 3 * time.Second, Target: on("a")}
	late := terminate
	late.At = 14 * time.Second
	pause := fault.Fault{Kind: fault.Pause, At: 1, For: 2 * time.Second, Target: on("a")}
	var d diary
	for _, c := range []struct {
		name   string
		main   func(*faultline.Node)
		faults []fault.Fault
		want   []string
	}{
		{"graceful", d.slowToStop("v1", 2*time.Second), []fault.Fault{terminate}, []string{"0s a v1", "1s a terminated", "3s a exits", "4s a v1"}},
		{"too slow", d.slowToStop("v1", time.Hour), []fault.Fault{terminate}, []string{"0s a v1", "1s a terminated", "5s a v1"}},
		{"no handler", d.withoutHandler, []fault.Fault{terminate}, []string{"0s a starts", "2s a starts"}},
		{"paused", d.slowToStop("v1", 0), []fault.Fault{pause, terminate}, []string{"0s a v1", "2s a terminated", "2s a exits", "3s a v1"}},
		{"quiet phase", d.slowToStop("v1", time.Hour), []fault.Fault{late}, []string{"0s a v1", "14s a terminated", "15.5s a v1"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			d = nil
			run(t, func(w *faultline.World) {
				w.GoServer("a", c.main)
				w.Script(c.faults...)
			})
			equal(t, d, c.want...)
		})
	}
}

// An upgrade stops one node after another with SIGTERM. A schedule from before there were signals
// has no grace period, and kills at once.
func TestUpgradeIsGraceful(t *testing.T) {
	var d diary
	setup := func(w *faultline.World) {
		d = nil
		w.GoVersion("v2", d.slowToStop("v2", time.Second), w.GoServers(2, d.slowToStop("v1", time.Second))...)
		w.Script(fault.Fault{Kind: fault.Upgrade, At: time.Second, Amount: time.Second, Profile: "v2", Target: on("n1", "n2")})
	}
	out := run(t, setup)
	equal(t, d[2:], "1s n1 terminated", "2s n1 exits", "2s n1 v2", "3s n2 terminated", "4s n2 exits", "4s n2 v2")

	if again, err := faultline.Replay(options, out.Schedule, setup); err != nil || again.Result != out.Result {
		t.Errorf("the replay differs: %v, %v, want %v", err, again.Result, out.Result)
	}
	out.Schedule.Faults[0].Grace = 0
	if _, err := faultline.Replay(options, out.Schedule, setup); err != nil {
		t.Fatal(err)
	}
	equal(t, d[2:], "1s n1 v2", "2s n2 v2")
}

func TestSignalsOfAScript(t *testing.T) {
	var d diary
	run(t, func(w *faultline.World) {
		w.GoServer("a", func(n *faultline.Node) {
			d.note(n, "starts")
			reload := make(chan os.Signal, 1)
			signal.Notify(reload, syscall.SIGHUP)
			signal.Ignore(syscall.SIGINT)
			d.note(n, <-reload)
			signal.Stop(reload)
			time.Sleep(time.Hour)
		})
		for i, name := range []string{"SIGHUP", "SIGINT", "SIGUSR1", "SIGHUP"} {
			w.Script(fault.Fault{Kind: fault.Signal, At: time.Duration(i+1) * time.Second, Profile: name, Target: on("a")})
		}
	})
	equal(t, d, "0s a starts", "1s a hangup", "5s a starts")
	if signal.Ignored(syscall.SIGINT) != ignoredAtStart {
		t.Error("signal.Ignore has reached the real process")
	}
}

var ignoredAtStart = signal.Ignored(syscall.SIGINT)

func TestProcessSignalsItself(t *testing.T) {
	var d diary
	run(t, func(w *faultline.World) {
		w.GoServer("a", func(n *faultline.Node) {
			if n.Boot() > 1 {
				d.note(n, signal.Ignored(syscall.SIGHUP))
				return
			}
			c := make(chan os.Signal, 1)
			signal.Notify(c)
			signal.Ignore(syscall.SIGHUP)
			d.note(n, signal.Ignored(syscall.SIGHUP))
			d.note(n, syscall.Kill(os.Getpid()+1, 0))
			d.note(n, syscall.Kill(os.Getpid(), syscall.SIGHUP))
			self, _ := os.FindProcess(os.Getpid()) // it cannot fail on Linux
			d.note(n, self.Signal(os.Interrupt))
			d.note(n, <-c)
			d.note(n, self.Kill())
		})
	})
	equal(t, d, "0s a true", "0s a no such process", "0s a <nil>", "0s a <nil>", "0s a interrupt", "1s a false")
}
