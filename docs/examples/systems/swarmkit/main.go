// Command swarmkit is a manager as dockerd embeds it, with SwarmKit's test executor in place of containers.
package main

import (
	"context"
	"log"
	"os"

	"github.com/moby/swarmkit/v2/agent/testutils"
	"github.com/moby/swarmkit/v2/node"
)

func main() {
	config := &node.Config{StateDir: "/swarm", ListenControlAPI: "/run/swarm.sock", Executor: &testutils.TestExecutor{}}
	config.ListenRemoteAPI, config.AdvertiseRemoteAPI = ":4242", os.Getenv("HOSTNAME")+":4242"
	if _, err := os.Stat("/swarm/raft/wal-v3-encrypted"); err != nil { // a member does not join again
		config.JoinAddr, config.JoinToken = os.Getenv("JOIN_ADDRESS"), os.Getenv("JOIN_TOKEN")
	}
	n, err := node.New(config)
	if err == nil {
		err = n.Start(context.Background())
	}
	if err != nil {
		log.Fatal(err)
	}
	log.Fatal(n.Err(context.Background()))
}
