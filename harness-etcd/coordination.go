package etcd

import (
	"context"
	"fmt"
	"time"

	"github.com/hmdsefi/faultline/kernel"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
)

// lease renews a lease again and again. The key that belongs to it must stay.
func (c *client) lease() {
	var (
		id   clientv3.LeaseID // 0 for none
		key  string
		sent kernel.Time // when the lease was asked for, or its renewal
		ends kernel.Time // when it ends at the earliest, by a clock that may be fast
	)
	ttl := int64(c.settings.LeaseTTL)
	lives := func(seconds int64) { ends = sent.Add(time.Duration(seconds) * 800 * time.Millisecond) }
	for n := range c.Operations() {
		c.pause(time.Duration(ttl) * time.Second / 3)
		sent = c.Sim().Now()
		err := c.request(2*time.Second, func(ctx context.Context, etcd *clientv3.Client) error {
			if id == 0 {
				key = fmt.Sprint("lease/", n)
				granted, err := etcd.Grant(ctx, ttl)
				if err != nil {
					return err
				}
				if _, err = etcd.Put(ctx, key, "here", clientv3.WithLease(granted.ID)); err == nil {
					id = granted.ID
					lives(granted.TTL)
				}
				return err
			}
			r, err := etcd.Get(ctx, key)
			if err != nil {
				return err
			}
			sent = c.Sim().Now()
			if len(r.Kvs) == 0 {
				if sent < ends && int64(sent) > c.audit.excused.Load() {
					c.audit.Fail(alive, "%s is gone %v before the end of its lease", key, ends.Sub(sent))
				}
				id = 0
				return nil
			}
			renewed, err := etcd.KeepAliveOnce(ctx, id)
			if err == nil {
				lives(renewed.TTL)
			}
			return err
		})
		if err != nil && c.Sim().Now() > ends {
			id = 0
		}
	}
}

// lock counts with a key that a lock guards. The version of a key is how often it was written.
func (c *client) lock() {
	const guarded = "guarded"
	for range c.Operations() {
		c.pause(300 * time.Millisecond)
		c.rest()
		_ = c.request(5*time.Second, func(ctx context.Context, etcd *clientv3.Client) error {
			s, err := concurrency.NewSession(etcd, concurrency.WithTTL(2), concurrency.WithContext(ctx))
			if err != nil {
				return err
			}
			defer func() { _ = s.Close() }()
			m := concurrency.NewMutex(s, "lock")
			if err := m.Lock(ctx); err != nil {
				return err
			}
			r, err := etcd.Get(ctx, guarded)
			if err != nil {
				return err
			}
			count, before := int64(0), int64(0)
			if len(r.Kvs) > 0 {
				count = r.Kvs[0].Version
			}
			c.pause(50 * time.Millisecond)
			done, err := etcd.Txn(ctx).If(m.IsOwner()).Then(clientv3.OpPut(guarded, fmt.Sprint(count+1), clientv3.WithPrevKV())).Commit()
			if err != nil || !done.Succeeded {
				return err
			}
			if previous := done.Responses[0].GetResponsePut().PrevKv; previous != nil {
				before = previous.Version
			}
			if before != count {
				c.audit.Fail(exclusive, "%s has read %d under the lock and replaced %d, still under the lock", c.Name(), count, before)
			}
			return m.Unlock(ctx)
		})
	}
}
