package etcd

import (
	"encoding/json"
	"os"
	"time"

	"go.etcd.io/etcd/client/pkg/v3/types"
	"go.etcd.io/etcd/server/v3/embed"
)

const dir, configFile = "/data/etcd", "/etc/etcd.yaml"

// prepare avoids two starts that etcd does not survive, see TestInterruptedFirstStart and
// TestSameStartTime.
func prepare(name string, s settings, a *audit) {
	if s.Members == 1 && !a.elected.Load() { // so it has acknowledged nothing
		_ = os.RemoveAll(dir)
	}
	for a.lastStart(name) == time.Now().UnixMilli() {
		time.Sleep(10 * time.Millisecond)
	}
}

// serve is the program of a member, as it would run in production. It runs until the process
// is killed, and panics if the member cannot start.
func serve(name string, config map[string]any, a *audit) {
	check := func(err error) {
		if err != nil {
			panic("the member cannot run: " + err.Error())
		}
	}
	text, err := json.Marshal(config) // which is YAML
	check(err)
	check(os.MkdirAll("/etc", 0o755))
	check(os.WriteFile(configFile, text, 0o644))
	cfg, err := embed.ConfigFromFile(configFile)
	check(err)
	cfg.SnapshotCatchUpEntries = uint64(config[catchUpOption].(int)) // v3.5 does not read it from the file
	server, err := embed.StartEtcd(cfg)
	check(err)
	id := memberID(server.Server)
	leads := func() bool { return server.Server.Leader() == id }
	a.started(name, start{time.Now().UnixMilli(), leads})
	check(<-server.Err())
}

// memberID returns the ID of a server. The method was called ID until v3.5.
func memberID(server any) types.ID {
	if old, ok := server.(interface{ ID() types.ID }); ok {
		return old.ID()
	}
	return server.(interface{ MemberID() types.ID }).MemberID()
}
