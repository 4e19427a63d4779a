package nats

import (
	"errors"
	"fmt"
	"os"

	"github.com/nats-io/nats-server/v2/server"
)

// configuration is the file of a server. Left open are its name, the name of the cluster and the
// number of connections between two servers.
const configuration = `
server_name: %s
listen: "0.0.0.0:4222"
jetstream: {store_dir: /data, max_memory_store: 64MB, max_file_store: 256MB, sync_interval: always}
cluster: {
	name: %s, listen: "0.0.0.0:6222", pool_size: %d
	routes: ["nats://n1:6222", "nats://n2:6222", "nats://n3:6222"]
}
`

// bugs are mistakes that tests plant, to see that each check finds what it is for.
type bugs struct {
	inMemory   bool // keep streams in memory only
	newCluster bool // have another name of the cluster after a restart
	noID       bool // send a message again without saying that it is the same
	noConfirm  bool // take an acknowledgement for granted
	noStore    bool // give n3 a store that cannot be opened
	oneSubject bool // give the consumer only one of the subjects
}

// serve is the program of a server, as it would run in production. It runs until the process is
// killed, or returns why it cannot.
func serve(name string, s settings, planted bugs, started func(*server.Server)) error {
	file, cluster := "/nats.conf", "cluster"
	if _, err := os.Stat(file); err == nil && planted.newCluster {
		cluster = "other"
	}
	if err := os.WriteFile(file, fmt.Appendf(nil, configuration, name, cluster, s.Routes), 0o644); err != nil {
		return err
	}
	opts, err := server.ProcessConfigFile(file)
	if err != nil {
		return err
	}
	opts.NoSigs = true
	if planted.noStore && name == "n3" {
		opts.StoreDir = file
	}
	server, err := server.NewServer(opts)
	if err != nil {
		return err
	}
	server.SetLogger(logger{}, false, false)
	server.Start()
	started(server)
	server.WaitForShutdown()
	return errors.New("it has stopped")
}

// logger is silent, but panics on a fatal error. A server without a logger ignores such an error
// and keeps running, for example without JetStream.
type logger struct{}

func (logger) Tracef(string, ...any)  {}
func (logger) Debugf(string, ...any)  {}
func (logger) Noticef(string, ...any) {}
func (logger) Warnf(string, ...any)   {}
func (logger) Errorf(string, ...any)  {}

func (logger) Fatalf(format string, args ...any) {
	panic("the server cannot run: " + fmt.Sprintf(format, args...))
}
