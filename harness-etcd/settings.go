package etcd

import (
	"fmt"
	"strings"

	"go.etcd.io/etcd/api/v3/version"

	"github.com/hmdsefi/faultline/faultline"
)

// settings are the options of a cluster. Setup draws them for each seed.
type settings struct {
	Members       int
	SnapshotCount int // entries after which a snapshot is taken
	CatchUp       int // entries that are kept behind a snapshot
	Heartbeat     int // ms between messages of a leader; an election begins after ten of them
	BatchInterval int // ms after which the database writes what it has gathered
	BatchLimit    int // changes after which it does
	Compaction    int // revisions that are kept; 0 keeps all
	CompactBatch  int // revisions that a compaction looks at before it rests for 10 ms
	LeaseTTL      int // seconds; etcd makes it longer if elections take long
	Rest          int // ms of every six seconds in which the clients of the lock change nothing
	PreVote       bool
	Defragment    bool // databases are rewritten now and then
}

// draw picks random settings that shrinking can reduce. A member misses from a few writes to a few hundred, so the settings of
// snapshots get each order of magnitude equally often.
func draw(w *faultline.World) settings {
	return settings{
		Members:       []int{1, 3, 3}[w.Draw("members", 0, 2)],
		SnapshotCount: 1 << w.Draw("log2 of the snapshot count", 3, 9),
		CatchUp:       1 << w.Draw("log2 of the catch-up entries", 2, 9),
		Heartbeat:     w.Draw("heartbeat in ms", 10, 100),
		BatchInterval: w.Draw("batch interval in ms", 1, 500),
		BatchLimit:    w.Draw("batch limit", 1, 1000),
		Compaction:    []int{0, 20, 200}[w.Draw("compaction", 0, 2)],
		CompactBatch:  w.Draw("compaction batch", 5, 500),
		LeaseTTL:      w.Draw("lease in seconds", 1, 5),
		Rest:          w.Draw("rest in ms", 0, 3000),
		PreVote:       w.Draw("pre-vote", 0, 1) == 1,
		Defragment:    w.Draw("defragmentation", 0, 1) == 1,
	}
}

// names returns the names of the members.
func (s settings) names() []string { return []string{"n1", "n2", "n3"}[:s.Members] }

const catchUpOption = "snapshot-catchup-entries"

// config returns the contents of a member's configuration file.
func (s settings) config(name string) map[string]any {
	var cluster []string
	for _, p := range s.names() {
		cluster = append(cluster, p+"="+peer(p))
	}
	compactBatch := "compaction-batch-limit"
	if strings.HasPrefix(version.Version, "3.5.") {
		compactBatch = "experimental-" + compactBatch // v3.6 refuses both names at once
	}
	return map[string]any{
		"name":                        name,
		"data-dir":                    dir,
		"log-level":                   "fatal",
		"listen-client-urls":          "http://0.0.0.0:2379",
		"listen-peer-urls":            "http://0.0.0.0:" + peerPort,
		"advertise-client-urls":       endpoint(name),
		"initial-advertise-peer-urls": peer(name),
		"initial-cluster":             strings.Join(cluster, ","),
		"snapshot-count":              s.SnapshotCount,
		catchUpOption:                 s.CatchUp,
		"heartbeat-interval":          s.Heartbeat,
		"election-timeout":            10 * s.Heartbeat,
		"backend-batch-interval":      s.BatchInterval * 1_000_000,
		"backend-batch-limit":         s.BatchLimit,
		compactBatch:                  s.CompactBatch,
		"pre-vote":                    s.PreVote,
		"unsafe-no-fsync":             false,
	}
}

// endpoint is where a member serves clients.
func endpoint(member string) string { return fmt.Sprintf("http://%s:2379", member) }

const peerPort = "2380"

// peer is where the other members find it.
func peer(member string) string { return "http://" + member + ":" + peerPort }
