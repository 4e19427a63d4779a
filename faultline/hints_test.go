package faultline

import (
	"errors"
	"os"
	"os/signal"
	"strings"
	"testing"
	"time"
)

func hintScenarios() map[string]scenario {
	doneAfter := func(d time.Duration) scenario {
		return scenario{setup: func(_ *testing.T, w *World) {
			pending := errors.New("the job is not done")
			w.Client("worker", func(c *Client) {
				c.Sleep(w.parts.Plan.Quiet + 100*time.Millisecond + d)
				pending = nil
			})
			w.Eventually("the job is done", 100*time.Millisecond, func() error { return pending })
		}}
	}
	return map[string]scenario{
		"job-is-late": doneAfter(time.Minute),
		"job-is-lost": doneAfter(24 * time.Hour),
		"always-refused": {setup: func(_ *testing.T, w *World) {
			w.Client("c1", func(c *Client) {
				for _, reason := range []string{"timeout", "order 1 has no token", "order 2 has no token"} {
					c.Invoke("order", nil).Fail(reason)
				}
			})
		}},
		"program-awaits-signal": {setup: func(_ *testing.T, w *World) {
			w.GoServer("n1", func(*Node) {
				_ = os.Getenv("EDITOR") // programs do not get it
				stop := make(chan os.Signal, 1)
				signal.Notify(stop, os.Interrupt)
				go func() { <-stop }()
				time.Sleep(24 * time.Hour)
			})
			w.Eventually("it answers", 100*time.Millisecond, func() error { return errors.New("it does not") })
		}},
	}
}

func TestLateIsNotLost(t *testing.T) {
	runScenario(t, "job-is-late").wants(t, "the check passes 1m0s later")
	runScenario(t, "job-is-lost").wants(t, "the check still fails 20m0s later")
}

func TestWarningQuotesTheUsualError(t *testing.T) {
	runScenario(t, "always-refused").wants(t, "no client operation succeeded", "error is: order 1 has no token")
}

func TestNoFalseHints(t *testing.T) {
	needsPrograms(t)
	o := runScenario(t, "program-awaits-signal", "FAULTLINE_SHRINK=off", "EDITOR=ed")
	if o.wants(t, "it does not"); strings.Contains(o.text, "may be stuck") || strings.Contains(o.text, "EDITOR") {
		t.Error(o.text)
	}
}
