package faultline

import (
	"errors"
	"fmt"
	"log"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/artifact"
)

// stuckWorker logs, writes a file without a sync, and then waits for a job that never comes.
func stuckWorker(*Node) {
	log.SetFlags(0)
	if err := os.WriteFile("/state", []byte("half\x00\x00"), 0o600); err != nil {
		log.Fatal(err)
	}
	log.Print("the queue is \x1b[2Jfull")
	jobs := make(chan int)
	for range 3 {
		go func() { jobs <- 1 }()
	}
	time.Sleep(time.Hour)
	<-jobs
}

func stateOfProgramScenarios() map[string]scenario {
	return map[string]scenario{
		"program-logs": {setup: func(_ *testing.T, w *World) {
			w.GoServer("n1", stuckWorker)
			w.Final("nothing", func() error { return nil })
		}},
		"program-panics-and-waits": {setup: func(_ *testing.T, w *World) {
			w.Ready(Listens(80), w.GoServer("n1", func(*Node) {
				defer func() { <-time.After(time.Hour) }()
				panic("no configuration")
			}))
		}},
		"program-idle": {setup: func(_ *testing.T, w *World) {
			w.GoServer("reader", func(*Node) {
				go func() {
					for range time.Tick(time.Hour) {
						log.Print("tick")
					}
				}()
				time.Sleep(time.Millisecond)
				if conn, err := net.Dial("tcp", "mute:80"); err == nil {
					_, _ = conn.Read(make([]byte, 1))
				}
			})
			w.GoServer("mute", func(*Node) {
				l, _ := net.Listen("tcp", ":80")
				time.Sleep(time.Hour)
				_ = l.Close()
			})
			w.Eventually("it answers", 100*time.Millisecond, func() error { return errors.New("it does not") })
		}},
		"program-stuck": {setup: func(_ *testing.T, w *World) {
			w.GoServer("n1", stuckWorker)
			w.GoServer("noisy", func(*Node) {
				for i := range 100 {
					time.Sleep(time.Millisecond)
					fmt.Println("line", i)
				}
				select {}
			})
			w.Eventually("jobs are done", 100*time.Millisecond, func() error { return errors.New("no job is done") })
		}},
	}
}

func TestPassingSeedsPrintNoLogs(t *testing.T) {
	needsPrograms(t)
	if o := runScenario(t, "program-logs"); strings.Contains(o.text, "the queue is") || !strings.Contains(o.text, "PASS") {
		t.Errorf("the test prints the log, or fails:\n%s", o.text)
	}
	o := runScenario(t, "program-logs", "FAULTLINE_LOGS=live")
	if n := strings.Count(o.text, `n1  the queue is \x1b[2Jfull`); n != 2 {
		t.Errorf("two seeds print the line %d times with FAULTLINE_LOGS=live:\n%s", n, o.text)
	}
}

func TestStartupFailureShowsPanicThatWaits(t *testing.T) {
	needsPrograms(t)
	o := runScenario(t, "program-panics-and-waits", "FAULTLINE_SHRINK=off")
	o.wants(t, "n1 is not ready", "the main goroutine of n1 waits at program_state_test.go:41", "in a deferred call after a panic at program_state_test.go:42")
}

// A goroutine that waits for an answer may be stuck, even the main goroutine. A ticker loop is only idle.
func TestStuckGoroutinesAreNotIdle(t *testing.T) {
	needsPrograms(t)
	o := runScenario(t, "program-idle", "FAULTLINE_SHRINK=off")
	o.wants(t, "goroutines that may be stuck:", "the main goroutine of reader waits at", "(IO wait, since")
	if strings.Contains(o.text, "goroutine of reader started at") {
		t.Errorf("the ticker loop is listed:\n%s", o.text)
	}
}

func TestFailureKeepsLogsStacksAndFiles(t *testing.T) {
	needsPrograms(t)
	o := runScenario(t, "program-stuck", "FAULTLINE_SHRINK=off")
	const stuck = "3 goroutines of n1 wait at program_state_test.go:27 (chan send, since "
	o.wants(t, `n1     logs: the queue is \x1b[2Jfull`, "noisy  logs: line 99", "goroutines that may be stuck:", stuck, "faultline logs ", "the test read SCENARIO from the environment")
	if strings.Contains(o.text, "line 50") {
		t.Errorf("the failure prints more than the last lines:\n%s", o.text)
	}
	a, err := artifact.Read(o.dir(t))
	if err != nil {
		t.Fatal(err)
	}
	if last := a.Logs[len(a.Logs)-1]; len(a.Logs) != 101 || last.Node != "noisy" || last.Boot != 1 || last.Stderr || last.Time.Sub(0) < 100*time.Millisecond {
		t.Errorf("the artifact has %d log lines, and the last is %+v", len(a.Logs), last)
	}
	stacks, err := os.ReadFile(filepath.Join(a.Dir, artifact.GoroutinesFile))
	if err != nil || !strings.HasPrefix(string(stacks), stuck) || !strings.Contains(string(stacks), "time.Sleep") {
		t.Errorf("%s: %v\n%s", artifact.GoroutinesFile, err, stacks)
	}
	files, err := a.Disks()
	if err != nil || !slices.ContainsFunc(files, func(f artifact.DiskFile) bool {
		return f.Node == "n1" && f.Path == "state" && f.Size == 6 && string(f.Data) == "half"
	}) {
		t.Errorf("the files are %+v, %v", files, err)
	}
}
