package bugs_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/docs/examples/bugs"
	ackbeforewal "github.com/hmdsefi/faultline/docs/examples/bugs/ack-before-wal"
	appliedindex "github.com/hmdsefi/faultline/docs/examples/bugs/applied-index"
	catchupcommit "github.com/hmdsefi/faultline/docs/examples/bugs/catchup-commit"
	clockbackids "github.com/hmdsefi/faultline/docs/examples/bugs/clock-back-ids"
	deadforever "github.com/hmdsefi/faultline/docs/examples/bugs/dead-forever"
	faileddiskleader "github.com/hmdsefi/faultline/docs/examples/bugs/failed-disk-leader"
	fsyncretry "github.com/hmdsefi/faultline/docs/examples/bugs/fsync-retry"
	latecatchup "github.com/hmdsefi/faultline/docs/examples/bugs/late-catchup"
	lazysyncquorum "github.com/hmdsefi/faultline/docs/examples/bugs/lazy-sync-quorum"
	onewaylivelock "github.com/hmdsefi/faultline/docs/examples/bugs/one-way-livelock"
	onewaytakeover "github.com/hmdsefi/faultline/docs/examples/bugs/one-way-takeover"
	retrytwice "github.com/hmdsefi/faultline/docs/examples/bugs/retry-twice"
	revivedreplica "github.com/hmdsefi/faultline/docs/examples/bugs/revived-replica"
	rolloversync "github.com/hmdsefi/faultline/docs/examples/bugs/rollover-sync"
	waldirfsync "github.com/hmdsefi/faultline/docs/examples/bugs/wal-dir-fsync"
	zombieleaserevoke "github.com/hmdsefi/faultline/docs/examples/bugs/zombie-lease-revoke"
	"github.com/hmdsefi/faultline/docs/examples/internal/storycheck"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/faultline/shrinktable"
)

// cases returns all of them, in the order of the table: disks, processes and
// clocks, networks, groups.
func cases() []bugs.Case {
	return []bugs.Case{
		waldirfsync.Case(), rolloversync.Case(), fsyncretry.Case(), ackbeforewal.Case(), lazysyncquorum.Case(),
		appliedindex.Case(), zombieleaserevoke.Case(), faileddiskleader.Case(), clockbackids.Case(),
		retrytwice.Case(), latecatchup.Case(), revivedreplica.Case(),
		onewaytakeover.Case(), onewaylivelock.Case(), catchupcommit.Case(), deadforever.Case(),
	}
}

// TestBug shows of each case that its bug is found, and that the fixed system passes.
func TestBug(t *testing.T) {
	for _, c := range cases() {
		t.Run(c.Name, c.Test)
	}
}

// TestStoriesAreTrue compares the stories of each bug with their traces, under its script and under random faults.
func TestStoriesAreTrue(t *testing.T) {
	for _, c := range cases() {
		t.Run(c.Name, func(t *testing.T) {
			storycheck.Run(t, c.Options, 0, func(w *faultline.World) {
				c.Setup(w, false)
				w.Script(c.Script...)
			})
			for seed := range uint64(2) {
				storycheck.Run(t, c.Options, seed, func(w *faultline.World) {
					c.Setup(w, false)
					w.Faults(fault.Default())
				})
			}
		})
	}
}

// TestIndex checks that README.md has a row for each case, and no other row.
func TestIndex(t *testing.T) {
	page, err := os.ReadFile("README.md")
	if err != nil {
		t.Fatal(err)
	}
	want := "|---|\n"
	for _, c := range cases() {
		want += c.About() + "\n"
	}
	if !strings.Contains(string(page), want+"\n") {
		t.Errorf("README.md needs these rows:\n%s", want)
	}
}

// TestShrinkTable shrinks a failing seed of each bug and writes the rows of
// docs/testdata/shrinking.txt.
func TestShrinkTable(t *testing.T) {
	var all []shrinktable.Case
	for _, c := range cases() {
		all = append(all, c.Shrinks())
	}
	shrinktable.Table{Page: filepath.Join("..", "..", "testdata", "shrinking.txt"), Name: "bugs"}.Measure(t, all...)
}

// Every folder is a case, and a case is in the folder of its name.
func TestFolders(t *testing.T) {
	files, err := filepath.Glob("*/case.go")
	if err != nil || len(files) != len(cases()) {
		t.Errorf("there are %d folders with a case, and %d cases (%v)", len(files), len(cases()), err)
	}
	for _, c := range cases() {
		if _, err := os.Stat(filepath.Join(c.Name, "case.go")); err != nil {
			t.Error(err)
		}
	}
}
