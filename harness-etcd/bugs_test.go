package etcd

import (
	"context"
	"os"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/hmdsefi/faultline/check/revision"
	"github.com/hmdsefi/faultline/faultline"
	clientv3 "go.etcd.io/etcd/client/v3"
)

// TestFindsPlantedBugs demands that each check finds the bug that it is for. THOROUGH=1 looks
// for those that take long, too.
func TestFindsPlantedBugs(t *testing.T) {
	if testing.Short() {
		t.Skip("runs many seeds")
	}
	faultline.ContinueSimulated(t)
	for _, p := range []struct {
		name  string
		bugs  bugs
		check string
		slow  bool // only THOROUGH=1 looks for it
	}{
		{"NoSync", bugs{noSync: true}, "panic", false},
		{"NoVolume", bugs{noVolume: true}, revision.Monotonic, false},
		{"Alone", bugs{alone: true}, revision.Agree, true},
		{"NewPort", bugs{newPort: true}, "the servers recover", true},
		{"LocalReads", bugs{localReads: true}, "operations are linearizable", true},
		{"NoLock", bugs{noLock: true}, exclusive, false},
		{"WatchNew", bugs{watchNew: true}, "subscribers get each change in order", true},
		{"ForgetLease", bugs{forgetLease: true}, alive, true},
	} {
		t.Run(p.name, func(t *testing.T) {
			if p.slow && os.Getenv("THOROUGH") == "" {
				t.Skip("takes long; THOROUGH=1 runs it")
			}
			opt := options()
			opt.Seeds = 1000 // the search ends at the first seed that finds the bug
			faultline.ExpectFailure(t, opt, p.check, func(w *faultline.World) {
				planted := p.bugs
				planted.hasRestarted = new(atomic.Bool)
				setup(w, planted.config, planted.dial)
				w.Faults(Faults())
			})
		})
	}
}

// bugs are mistakes in the configuration of members, and in the client library.
type bugs struct {
	noSync      bool // never sync, so a power loss tears the database
	noVolume    bool // a single member keeps its data in a folder that a restart empties
	alone       bool // n1 does not know the other members
	newPort     bool // listen at another port after a restart
	localReads  bool // read registers from any member, without asking the leader
	noLock      bool // do not wait for the holder of a lock
	watchNew    bool // resume a watch with what comes next, once a member has restarted
	forgetLease bool // take a renewal for granted

	hasRestarted *atomic.Bool // some member of this run has
}

// config returns the configuration of a member, with the bugs.
func (b bugs) config(s settings, name string) map[string]any {
	config := s.config(name)
	config["unsafe-no-fsync"] = b.noSync
	if b.alone && name == "n1" {
		config["initial-cluster"] = name + "=" + peer(name)
	}
	if _, err := os.Stat(dir); err == nil {
		b.hasRestarted.Store(true)
		if b.noVolume && s.Members == 1 {
			_ = os.RemoveAll(dir)
		}
		if b.newPort {
			config["listen-peer-urls"] = "http://0.0.0.0:2381"
		}
	}
	return config
}

// dial returns a client with the bugs.
func (b bugs) dial(config clientv3.Config) (*clientv3.Client, error) {
	c, err := dial(config)
	if err == nil {
		c.KV, c.Watcher, c.Lease = buggyKV{c.KV, b}, buggyWatcher{c.Watcher, b}, buggyLease{c.Lease, b}
	}
	return c, err
}

type buggyKV struct {
	clientv3.KV
	bugs
}

func (kv buggyKV) Get(ctx context.Context, key string, opts ...clientv3.OpOption) (*clientv3.GetResponse, error) {
	if kv.noLock && key == "lock/" {
		key = "nobody/"
	}
	if !kv.localReads || !strings.HasPrefix(key, registers) {
		return kv.KV.Get(ctx, key, opts...)
	}
	local, err := kv.KV.Get(ctx, key, clientv3.WithSerializable())
	if err != nil {
		return nil, err
	}
	r, err := kv.KV.Get(ctx, key) // the revision is right, so the history has to show the bug
	if err == nil {
		r.Kvs = local.Kvs
	}
	return r, err
}

type buggyWatcher struct {
	clientv3.Watcher
	bugs
}

func (w buggyWatcher) Watch(ctx context.Context, key string, opts ...clientv3.OpOption) clientv3.WatchChan {
	if w.watchNew && key == watched && w.hasRestarted.Load() {
		opts = append(opts, clientv3.WithRev(0))
	}
	return w.Watcher.Watch(ctx, key, opts...)
}

type buggyLease struct {
	clientv3.Lease
	bugs
}

func (l buggyLease) KeepAliveOnce(ctx context.Context, id clientv3.LeaseID) (*clientv3.LeaseKeepAliveResponse, error) {
	if l.forgetLease {
		return &clientv3.LeaseKeepAliveResponse{ID: id, TTL: 5}, nil
	}
	return l.Lease.KeepAliveOnce(ctx, id)
}
