package kv

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/workload"
)

// brokenServer is a server that lacks one rule of Raft. Each of these bugs passes a plain failover.
type brokenServer struct {
	*Server
	bug        string
	hasStarted bool
}

// Start also syncs a file that has nothing to do with an election, so a chain must tell the syncs apart.
func (s *brokenServer) Start() {
	s.Server.Start()
	s.node.Go("metrics", func(p *kernel.Proc) {
		file, err := s.node.Disk().In(p).Create("metrics")
		for ; err == nil; err = file.Sync() {
			p.Sleep(20 * time.Millisecond)
		}
	})
}

func (s *brokenServer) Receive(from string, msg any) {
	if s.log == nil {
		return
	}
	if !s.hasStarted && s.bug == "forgets its term" && s.role == follower && s.node.Boot() > 1 {
		s.log.Term = 0
	}
	if !s.hasStarted && s.bug == "forgets its vote" && s.role == follower && s.node.Boot() > 1 {
		s.log.Vote = ""
	}
	s.hasStarted = true
	switch m := msg.(type) {
	case voteRequest:
		if s.bug == "votes twice" && s.role == follower {
			s.log.Vote = ""
		}
		last, lastTerm := s.log.Last()
		givesWay := s.bug == "gives way to a shorter log" && m.LastTerm == lastTerm && m.Last < last ||
			s.bug == "gives way to a log of an older term" && m.LastTerm < lastTerm
		if givesWay && s.role == candidate && m.Term == s.log.Term {
			s.role, s.log.Vote, m.Last, m.LastTerm = follower, "", last, lastTerm
			msg = m
		}
	case appendRequest:
		if last, _ := s.log.Last(); s.bug == "keeps its uncommitted entries" && m.Term >= s.log.Term && m.Prev <= last {
			m.PrevTerm = s.log.TermAt(m.Prev)
			msg = m
		}
	}
	s.Server.Receive(from, msg)
}

func brokenCluster(bug string) func(*faultline.World) {
	return func(w *faultline.World) {
		names := []string{"n1", "n2", "n3"}
		if os.Getenv("FIVE_SERVERS") != "" {
			names = append(names, "n4", "n5")
		}
		w.Servers(len(names), func(n *faultline.Node) kernel.Handler {
			return &brokenServer{Server: NewServer(n, names, Bugs{}), bug: bug}
		})
		workload.Add(w, workload.Options{LargestValue: 1}, Keys())
	}
}

// runChain plays one link eight times in a child process. It returns the output, and the folder of the artifacts.
func runChain(t *testing.T, bug, link string) (output, artifacts string) {
	t.Helper()
	artifacts = t.TempDir()
	child := exec.Command(os.Args[0], "-test.v", "-test.run=^TestChainsFindBrokenRules$")
	child.Env = append(child.Environ(), "BUG="+bug, "FAULTLINE_ARTIFACTS="+artifacts, "FAULTLINE_SHRINK=off",
		"FAULTLINE_SEED=0x1:chain.20000.1.1000000.600"+strings.Repeat("_"+link, 8))
	text, _ := child.CombinedOutput() // most of them fail
	return string(text), artifacts
}

func TestChainsFindBrokenRules(t *testing.T) {
	if bug := os.Getenv("BUG"); bug != "" {
		faultline.Run(t, faultline.Options{}, brokenCluster(bug))
		return
	}
	for bug, link := range map[string]string{
		"keeps its uncommitted entries":       "cut.0l.reply.0.leads",
		"forgets its term":                    "cut.0l.reply.0.comeback",
		"forgets its vote":                    "kill.0l.reply.0.revote",
		"gives way to a log of an older term": "kill.0l.reply.0.winner",
		"votes twice":                         "kill.0l.reply.0.rivals",
		"gives way to a shorter log":          "pause-stop-clock.0l.reply.0.sleeper",
		"none":                                "pause.0l.reply.0.election",
	} {
		t.Run(bug, func(t *testing.T) {
			plain := link[:strings.LastIndex(link, ".")] + ".heal"
			for _, passing := range [][2]string{{"none", link}, {bug, plain}} {
				if output, _ := runChain(t, passing[0], passing[1]); !strings.Contains(output, "\nPASS\n") {
					t.Errorf("the chain %q fails:\n%s", passing, output)
				}
			}
			if bug == "none" {
				return
			}
			output, artifacts := runChain(t, bug, link)
			if !regexp.MustCompile(`seed: +0x0*1:chain\.`).MatchString(output) {
				t.Fatalf("the chain has not found the bug:\n%s", output)
			}
			wantExactReplay(t, artifacts, brokenCluster(bug))
		})
	}
}

func TestChainFindsForgottenVoteAmongFiveServers(t *testing.T) {
	t.Setenv("FIVE_SERVERS", "1")
	for bug, wantsPass := range map[string]bool{"none": true, "forgets its vote": false} {
		if output, _ := runChain(t, bug, "kill.0l.reply.0.revote"); strings.Contains(output, "\nPASS\n") != wantsPass {
			t.Errorf("the chain has the wrong verdict for the bug %q:\n%s", bug, output)
		}
	}
}

// wantExactReplay demands that the schedule of the only artifact replays its trace.
func wantExactReplay(t *testing.T, artifacts string, setup func(*faultline.World)) {
	t.Helper()
	files, _ := filepath.Glob(filepath.Join(artifacts, "*", "*", "*", artifact.ScheduleFile))
	if len(files) != 1 {
		t.Fatalf("the artifacts have the schedules %q, want one", files)
	}
	text, err := os.ReadFile(files[0])
	if err != nil {
		t.Fatal(err)
	}
	schedule, err := fault.ParseSchedule(text, files[0])
	if err != nil {
		t.Fatal(err)
	}
	replay, err := faultline.Replay(faultline.Options{}, schedule, setup)
	if err != nil || replay.Failure == nil || fmt.Sprintf("%x", replay.Result.Hash[:]) != schedule.Expect.Hash {
		t.Errorf("the schedule leads to %v with the hash %v and the error %v, want %+v", replay.Failure, replay.Result.Hash, err, schedule.Expect)
	}
}
