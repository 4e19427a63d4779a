package etcdraft

import (
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"testing"
	"testing/cryptotest"
	"time"

	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simdisk"
)

// Properties that plants break, by the names under which they are reported.
const (
	checkForm      = "P7 logs are well formed"
	checkSent      = "P4 durable before it is sent"
	checkApplied   = "P12 committed entries are applied in order"
	checkPrefix    = "P13 snapshots are prefixes"
	checkConf      = "P14 configurations agree"
	checkReadIndex = "P17 reads are not stale"
	checkLeases    = "P18 lease reads are not stale"
)

// plant is a bug, and how it must be found.
type plant struct {
	name   string
	bugs   Bugs
	checks []string // that it may break first
	fault  string   // the story must name a fault of this kind; empty: it takes none
	story  []string // what the story must say of the operation that went wrong; patterns
	cfg    Config
}

func plants() []plant {
	members := Config{Membership: true}
	return []plant{
		{"SkipSync", Bugs{SkipSync: true}, []string{checkDurable}, "",
			[]string{`It is written and not synced \(since the start: 0 syncs`}, Config{}},
		{"SkipDirSync", Bugs{SkipDirSync: true}, []string{checkDurable}, "",
			[]string{`names of files wait for a sync of their folder`}, Config{}},
		{"RetryFailedSync", Bugs{RetryFailedSync: true}, []string{checkDurable, checkRestart}, "sync-fail",
			[]string{`operations? failed; a failed sync drops what it was to write|a record is missing, and the one at \d+ was written when it was durable`}, Config{}},
		{"AcceptTornTail", Bugs{AcceptTornTail: true}, []string{checkDurable, checkRestart}, "power loss",
			[]string{`raft-start .* torn=[1-9]`, `behind a torn record: recovery cuts off the last \d+ bytes|is corrupt at offset \d+|no fault has corrupted the disk`}, Config{}},
		{"ForgetHardState", Bugs{ForgetHardState: true}, []string{checkDurable, checkForm}, "",
			[]string{`the device has vote 0 in term`, `Nor do the files have it: it was not written`}, Config{}},
		{"SnapshotOffByOne", Bugs{SnapshotOffByOne: true}, []string{checkPrefix}, "",
			[]string{`n\d \(node \d, boot \d, term \d+\) makes a snapshot at \d+; the applied index is \d+`}, Config{}},
		{"SnapshotBeforeSync", Bugs{SnapshotBeforeSync: true}, []string{checkDurable}, "",
			[]string{`its snapshot at \d+ are durable. A power loss now would lose`, `snap/`}, Config{}},
		{"CompactEarly", Bugs{CompactEarly: true}, []string{checkCompact}, "",
			[]string{`n\d deletes its entries up to \d+, and its newest durable snapshot is at \d+`}, Config{}},
		{"ForgetConfState", Bugs{ForgetConfState: true}, []string{checkPrefix, checkConf}, "",
			[]string{`has a snapshot at \d+ with \(voters .*\); the configuration there is \(voters`}, members},
		{"ApplyConfAtAppend", Bugs{ApplyConfAtAppend: true}, []string{checkPrefix, checkConf}, "",
			[]string{`applies the configuration change \d+ out of turn; the applied index is \d+|has a snapshot at \d+ with \(voters`}, members},
		{"NoSessions", Bugs{NoSessions: true}, []string{checkOnce}, "",
			[]string{`takes effect at index \d+ on n\d, and has taken effect at index \d+ before`, `The client has asked`}, Config{}},
		{"ForgetSessions", Bugs{ForgetSessions: true}, []string{checkOnce, checkAlike}, "",
			[]string{`The client has asked`, `was made from the snapshot at \d+`}, Config{}},
		{"SendBeforePersist", Bugs{SendBeforePersist: true}, []string{checkSent}, "",
			[]string{`sends a MsgVote of term \d+; durable is term|grants its vote|acknowledges entr`}, Config{}},
		{"ApplyBeforeDurable", Bugs{ApplyBeforeDurable: true}, []string{checkApplied}, "",
			[]string{`applies entry \d+; its durable log ends at \d+`}, Config{}},
		{"StaleReads", Bugs{StaleReads: true}, []string{checkReadIndex}, "",
			[]string{`answers a read without asking; the applied index is \d+, and \d+ is committed`}, Config{}},
		{"ReadBeforeApplied", Bugs{ReadBeforeApplied: true}, []string{checkReadIndex}, "",
			[]string{`answers a read for index \d+; the applied index is \d+`}, Config{}},
	}
}

// config returns the cluster with the bug.
func (p *plant) config() Config {
	cfg := p.cfg
	cfg.Bugs = p.bugs
	return cfg
}

// Each bug must be found within plantSeeds seeds in the median, and always within mostSeeds.
const plantSeeds, mostSeeds = 5, 200

// TestPlanted runs a cluster with a planted bug as a user would see it fail.
func TestPlanted(t *testing.T) {
	name := os.Getenv("RAFT_PLANTED")
	if name == "" {
		t.Skip("fails by intention; RAFT_PLANTED=SkipSync runs it, or another bug")
	}
	for _, p := range plants() {
		if p.name == name {
			opt := options()
			opt.Seeds = mostSeeds
			Test(t, p.config(), opt)
		}
	}
}

var failedCheck = regexp.MustCompile(`faultline: \S+ "([^"]+)" failed at .*, node (n\d)`)

// Each planted bug is found with the default faults, by the
// check that it breaks, and its report names the node, the fault if it
// takes one, and the operation that went wrong.
func TestPlantedBugsAreFound(t *testing.T) {
	if testing.Short() {
		t.Skip("runs a process for each bug")
	}
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	for _, p := range plants() {
		t.Run(p.name, func(t *testing.T) {
			run := exec.Command(self, "-test.run=^TestPlanted$")
			run.Env = append(os.Environ(), "RAFT_PLANTED="+p.name, "FAULTLINE_ARTIFACTS="+t.TempDir(), "FAULTLINE_SHRINK=off")
			out, err := run.CombinedOutput()
			found := failedCheck.FindStringSubmatch(string(out))
			if err == nil || found == nil {
				t.Fatalf("%d seeds have not found it:\n%s", mostSeeds, out)
			}
			if !slices.Contains(p.checks, found[1]) {
				t.Errorf("it was found by %q, want one of %q", found[1], p.checks)
			}
			artifact := artifactLine.FindStringSubmatch(string(out))
			if artifact == nil {
				t.Fatalf("no artifact is named:\n%s", out)
			}
			report, err := os.ReadFile(filepath.Join(artifact[1], "report.txt"))
			if err != nil {
				t.Fatal(err)
			}
			p.judge(t, string(out)+string(report))
			toRead[p.name].judge(t, string(report))
		})
	}
}

var artifactLine = regexp.MustCompile(`artifact: +(.+)`)

// judge looks for the cause in what a failing seed has printed, and in its report.
func (p *plant) judge(t *testing.T, story string) {
	for _, want := range append(p.story, p.fault) {
		if !regexp.MustCompile(want).MatchString(story) {
			t.Errorf("what is printed does not say %q:\n%s", want, story)
		}
	}
}

// rarely are the checks that find a plant in one of twenty lists of seeds, where
// the damage is seen by another one first.
var rarely = map[string]string{"ForgetHardState": "P11 nothing goes back", "ApplyConfAtAppend": "P22 every member catches up"}

var spreadFlag = flag.Int("raft.spread", 0, "in how many lists of seeds to look for each planted bug")

// TestSpread says how many seeds it takes to find each planted bug, in many
// lists of seeds, and demands that the median is within the bound.
func TestSpread(t *testing.T) {
	if *spreadFlag == 0 {
		t.Skip("takes long; -raft.spread=20 runs it")
	}
	for _, p := range plants() {
		t.Run(p.name, func(t *testing.T) {
			const most = 60
			var counts []int
			checks := map[string]int{}
			for list := range *spreadFlag {
				n, f := hunt(t, p.config(), uint64(list+1), most)
				if f != nil {
					checks[f.Check]++
				}
				counts = append(counts, n)
			}
			slices.Sort(counts)
			t.Logf("median %d, worst %d, %v", counts[len(counts)/2], counts[len(counts)-1], checks)
			for c, n := range checks {
				if !slices.Contains(p.checks, c) && (c != rarely[p.name] || n > *spreadFlag/20) {
					t.Errorf("it was found by %q, want one of %q", c, p.checks)
				}
			}
			if counts[len(counts)/2] > plantSeeds {
				t.Errorf("the median is above %d: %v", plantSeeds, counts)
			}
		})
	}
}

// hunt runs the seeds of a list under the default faults until one fails. It
// returns how many that took, and the failure; nil if none did.
func hunt(t *testing.T, cfg Config, list uint64, most int) (int, *kernel.Failure) {
	t.Helper()
	opt := faultline.Options{Duration: 10 * time.Second, Unrestricted: true, Disk: simdisk.Config{SectorSize: 16}}
	seeds := kernel.NewStream(list, "hunt")
	for n := range most {
		seed := seeds.At(uint64(n))
		cryptotest.SetGlobalRandom(t, seed)
		out, err := faultline.Once(opt, seed, func(w *faultline.World) {
			c := Setup(w, cfg)
			w.Faults(Faults())
			c.AimFaults()
		})
		if err != nil {
			t.Fatal(err)
		}
		if out.Failure != nil {
			return n + 1, out.Failure
		}
	}
	return most, nil
}
