package etcdraft

import (
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// evidence is what report.txt must say of a planted bug, as regular
// expressions, so that its cause can be named by someone who sees nothing else.
// The node is named in all of them.
type evidence struct {
	fault     string // that it takes, and what that did; empty: it takes none
	operation string // that went wrong: on a disk, on the network, or of a client
}

const (
	ofLog   = `n\d (has synced|writes \d+ bytes? to) wal/`
	ofSnap  = `n\d (has synced|writes \d+ bytes? to|opens|creates|removes|renames) (snap|wal)/`
	ofMsg   = `n\d → n\d Msg\w+`
	toApply = `n\d → n\d MsgApp` // what the entry came with
	toSend  = `n\d → n\d snapshot-piece`
	ofRead  = `c\d+ calls get\(\w\)|answers a read .* n\d → c\d+ answer`
	ofWrite = `request \d+ of session \d+`
	ofConf  = `n\d conf-(proposed|applied)|configuration change that n\d has applied in this boot is entry \d+`
)

var toRead = map[string]evidence{
	"SendBeforePersist":  {"", ofMsg},
	"SkipSync":           {"", ofLog + `|It is written and not synced`},
	"SkipDirSync":        {"", ofLog},
	"RetryFailedSync":    {`sync-fail on n\d.* n\d syncs wal/\d+ \(operations: \d+\), which fails`, ofLog + `|It is written and not synced`},
	"AcceptTornTail":     {`(power loss|outage) on n\d for \S+: n\d loses unsynced changes to wal/|write-fail on n\d.* wal/\d+.*, which fails`, ofLog + `|wal/\d+ is corrupt at offset`},
	"ForgetHardState":    {"", `Nor do the files`}, // nothing is written
	"ApplyBeforeDurable": {"", ofLog + `|` + toApply},
	"SnapshotOffByOne":   {"", ofSnap + `|` + toSend},
	"SnapshotBeforeSync": {"", ofSnap},
	"CompactEarly":       {"", ofSnap + `|n\d deletes its entries up to \d+`},
	"ForgetConfState":    {"", ofConf},
	"ApplyConfAtAppend":  {"", ofConf},
	"NoSessions":         {"", ofWrite},
	"ForgetSessions":     {"", ofWrite},
	"StaleReads":         {"", ofRead},
	"ReadBeforeApplied":  {"", ofRead},
}

// judge looks for the evidence in report.txt, down to the replay command.
func (e evidence) judge(t *testing.T, report string) {
	t.Helper()
	story, _, _ := strings.Cut(report, "\nreplay:")
	words := strings.Join(strings.Fields(story), " ") // without columns and line breaks
	for what, expr := range map[string]string{"the node": ` failed on n\d:`, "the fault": e.fault, "the operation": e.operation} {
		if !regexp.MustCompile(expr).MatchString(words) {
			t.Errorf("report.txt does not name %s, as %s:\n%s", what, expr, story)
		}
	}
}

// TestEveryBugIsPlanted demands a plant and evidence for each field of Bugs.
func TestEveryBugIsPlanted(t *testing.T) {
	for field := range reflect.TypeFor[Bugs]().Fields() {
		if !slices.ContainsFunc(plants(), func(p plant) bool { return p.name == field.Name }) {
			t.Errorf("nothing plants %s", field.Name)
		}
		if _, ok := toRead[field.Name]; !ok {
			t.Errorf("nobody has said what a reader must see of %s", field.Name)
		}
	}
}
