//go:build linux

package faultline

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/run"
)

// failingTrials returns the names of the trials that fail a system, also as the second fault of a run.
func failingTrials(t *testing.T, opt Options, rules fault.Rules, setup func(*World)) []string {
	t.Helper()
	lab := newSiteLab(t, opt, func(w *World) {
		setup(w)
		w.Faults(rules)
	})
	var failing []fault.Trial
	trials := lab.trials(run.WorkPhase)
	known := distinct(trials, func(t fault.Trial) string { return t.Site })
	for _, first := range trials {
		x := lab.run(run.WorkPhase, first.Fault)
		if x.Failure != nil {
			failing = append(failing, first)
			continue
		}
		revealed, _ := x.System.Survey.Trials(0, known)
		for _, second := range revealed {
			if lab.run(run.WorkPhase, first.Fault, second.Fault).Failure != nil {
				second.Name = first.Name + " " + second.Name
				failing = append(failing, second)
			}
		}
	}
	return distinct(failing, func(t fault.Trial) string { return t.Name })
}

// serveText answers each request with what a function makes of its path.
func serveText(answer func(path string) string) {
	panic(http.ListenAndServe(":80", http.HandlerFunc(func(rw http.ResponseWriter, r *http.Request) {
		_, _ = io.WriteString(rw, answer(r.URL.Path+r.URL.RawQuery))
	})))
}

// addCommander adds a client that sends commands from one line, and later expects "/lock" to have lasted.
func addCommander(w *World, paths ...string) {
	w.GoClient("owner", func(*Client) {
		answers := map[string]string{}
		for _, path := range paths {
			time.Sleep(300 * time.Millisecond)
			answers[strings.Replace(path, "?", "", 1)] = fetchBody("http://door" + path)
		}
		time.Sleep(7500 * time.Millisecond)
		if answers["/lock"] == "done" && fetchBody("http://door/state") == "false" {
			w.Fail("the door stays locked", "it is open")
		}
	})
}

func exists(name string) bool {
	_, err := os.Stat(name)
	return err == nil
}

func swallowsError(w *World) {
	w.GoServer("door", func(*Node) {
		locked := exists("/lock")
		serveText(func(path string) string {
			if path == "/state" {
				return fmt.Sprint(locked)
			}
			locked = true
			_ = os.Mkdir(path, 0o700)
			return "done"
		})
	})
	addCommander(w, "/lock")
}

func savesLate(w *World) { addLateSaver(w, "/lock", "/ring") }

func savesLateByQuery(w *World) { addLateSaver(w, "/?lock", "/?ring") }

func addLateSaver(w *World, lock, ring string) {
	w.GoServer("door", func(*Node) {
		serveText(func(path string) string {
			if path == "/state" {
				return fmt.Sprint(exists("/lock"))
			}
			time.AfterFunc(20*time.Millisecond, func() { _ = os.WriteFile(path, nil, 0o600) })
			return "done"
		})
	})
	addCommander(w, lock, ring, ring, ring, ring)
}

func usuallySavesInTime(w *World) {
	w.GoServer("door", func(*Node) {
		serveText(func(path string) string {
			if path == "/state" {
				return fmt.Sprint(exists("/lock"))
			}
			go func() { _ = os.WriteFile(path, nil, 0o600) }()
			time.Sleep(20 * time.Millisecond)
			return "done"
		})
	})
	addCommander(w, "/lock")
}

func rewritesAtShutdown(w *World) {
	w.GoServer("door", func(*Node) {
		if text, err := os.ReadFile("/count"); err == nil && len(text) == 0 {
			w.Fail("the count is whole", "it is empty")
		}
		stop := make(chan os.Signal, 1)
		signal.Notify(stop, syscall.SIGTERM)
		go serveText(strings.ToUpper)
		<-stop
		_ = os.WriteFile("/count", []byte("1"), 0o600)
	})
	addCommander(w, "/ring")
}

// checksThen returns a system that uses a file after it has seen it, while a cleaner removes the file.
func checksThen(use func(name string) bool) func(*World) {
	return func(w *World) {
		w.GoServer("app", func(*Node) {
			_ = os.WriteFile("/job", nil, 0o600)
			time.AfterFunc(time.Second, func() { _ = os.Remove("/job") })
			isThere := exists("/job")
			if isThere && !use("/job") {
				w.Fail("the job is there", "it is gone")
			}
			select {}
		})
	}
}

// expectsNoDraft looks for a file that another goroutine creates a little later.
func expectsNoDraft(w *World) {
	w.GoServer("app", func(*Node) {
		time.AfterFunc(time.Second, func() { _ = os.WriteFile("/draft", nil, 0o600) })
		if exists("/draft") {
			w.Fail("no draft is seen", "it is there")
		}
		select {}
	})
}

func opens(name string) bool {
	_, err := os.ReadFile(name)
	return err == nil
}

func givesUp(w *World) {
	w.GoServer("back", func(*Node) { serveText(strings.ToUpper) })
	w.GoServer("front", func(*Node) {
		for range 6 {
			time.Sleep(time.Second)
			if fetchBody("http://back/") != "" {
				select {}
			}
		}
		w.Fail("front registers", "it has given up")
	})
}

func ignoresCutBody(w *World) {
	var http2 http.Protocols
	http2.SetUnencryptedHTTP2(true)
	w.GoServer("back", func(*Node) { panic((&http.Server{Protocols: &http2}).ListenAndServe()) })
	w.GoServer("front", func(*Node) {
		time.Sleep(time.Second)
		client := &http.Client{Transport: &http.Transport{Protocols: &http2}}
		if got := post(client, "http://back/"); got == "404 404 page  unexpected EOF" {
			w.Fail("the page is whole", "%s", got)
		}
		select {}
	})
}

func TestTrialsFindPlantedBugs(t *testing.T) {
	simulatedOnly(t)
	only := append(fault.Default(), fault.BadCalls()...).Only
	shortKills := only(fault.Kill)
	shortKills[0].For.Max = time.Second
	for name, c := range map[string]struct {
		setup func(*World)
		rules fault.Rules
		want  string // empty if no trial may fail
	}{
		"swallowed error":        {swallowsError, only(fault.Kill, fault.FileError), "no-space kill-after-error"},
		"the same, no crashes":   {swallowsError, only(fault.Terminate, fault.FileError), "io-error terminate-after-error"},
		"the same, no restarts":  {swallowsError, only(fault.FileError), ""},
		"rare endpoint":          {savesLate, only(fault.Kill), "kill"},
		"rare query":             {savesLateByQuery, only(fault.Kill), "kill"},
		"unawaited save":         {usuallySavesInTime, only(fault.Kill), "kill-once-answered"},
		"shutdown code":          {rewritesAtShutdown, only(fault.Terminate, fault.Kill), "terminate kill"},
		"undisturbed shutdown":   {rewritesAtShutdown, only(fault.Terminate), ""},
		"stat after a check":     {checksThen(exists), only(fault.HoldCall), "hold-lookup-long"},
		"stat of a missing file": {expectsNoDraft, only(fault.HoldCall), "hold-lookup-long"},
		"open after a check":     {checksThen(opens), only(fault.HoldCall), "hold-lookup-long"},
		"retry limit":            {givesUp, only(fault.Kill), "kill-peer-long"},
		"the test's own limit":   {givesUp, shortKills, ""},
		"HTTP/2":                 {ignoresCutBody, only(fault.CutAnswer), "cut-body"},
	} {
		got := failingTrials(t, Options{}, c.rules, c.setup)
		if c.want == "" && len(got) > 0 || c.want != "" && !slices.Contains(got, c.want) {
			t.Errorf("%s: %q fail, want %q", name, got, c.want)
		}
	}
}
