package etcd

import (
	"context"
	"fmt"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// inspect compares the contents of all members, and polls for alarms while the locks rest.
func (c *client) inspect() {
	for {
		c.pause(time.Second)
		revision := c.audit.revisions.Latest()
		if revision == 0 {
			continue
		}
		for _, member := range c.settings.names() {
			_ = c.request(time.Second, func(ctx context.Context, etcd *clientv3.Client) error {
				r, err := etcd.HashKV(ctx, endpoint(member), revision)
				if err == nil {
					c.audit.revisions.Contents(member, fmt.Sprintf("revision %d, compacted to %d", revision, r.CompactRevision), fmt.Sprint("hash ", r.Hash))
				}
				return err
			})
		}
		for c.resting() > 0 { // each request is an entry in the log, and changes nothing
			_ = c.request(time.Second, alarms)
			c.pause(20 * time.Millisecond)
		}
	}
}

func alarms(ctx context.Context, etcd *clientv3.Client) error {
	_, err := etcd.AlarmList(ctx)
	return err
}
