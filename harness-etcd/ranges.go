package etcd

import (
	"context"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/hmdsefi/faultline/workload"
)

// The keys of the stream and of the set begin with these prefixes.
const (
	watched = "w"
	listed  = "member"
)

func (s *store) watch(c workload.Call, from int64, deliver func(workload.Change)) error {
	return s.send(c, func(ctx context.Context, etcd *clientv3.Client) error {
		for r := range etcd.Watch(ctx, watched, clientv3.WithPrefix(), clientv3.WithRev(from)) {
			if r.CompactRevision > 0 {
				return workload.Compacted(r.CompactRevision)
			}
			if err := r.Err(); err != nil {
				return err
			}
			for _, e := range r.Events {
				deliver(workload.Change{Position: e.Kv.ModRevision, Key: string(e.Kv.Key), Value: string(e.Kv.Value)})
			}
		}
		return ctx.Err()
	})
}

func (s *store) addMember(c workload.Call, member string) error {
	_, err := s.write(c, member, "here")
	return err
}

func (s *store) removeMember(c workload.Call, member string) error {
	_, err := s.remove(c, member)
	return err
}

// listMembers returns the page of keys that begins at the key cursor.
func (s *store) listMembers(c workload.Call, cursor string) (members []string, next string, err error) {
	const pageSize = 8
	err = s.send(c, func(ctx context.Context, etcd *clientv3.Client) error {
		r, err := etcd.Get(ctx, max(cursor, listed), clientv3.WithRange(clientv3.GetPrefixRangeEnd(listed)), clientv3.WithLimit(pageSize))
		if err != nil {
			return err
		}
		for _, kv := range r.Kvs {
			members = append(members, string(kv.Key))
		}
		if r.More {
			next = members[len(members)-1] + "\x00"
		}
		return nil
	})
	return members, next, err
}
