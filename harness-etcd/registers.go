package etcd

import (
	"context"
	"fmt"
	"time"

	"github.com/hmdsefi/faultline/check/register"
	clientv3 "go.etcd.io/etcd/client/v3"
)

// registers reads and writes registers.
func (c *client) registers() {
	seen := map[string]string{}
	for n := range c.Operations() {
		c.pause(80 * time.Millisecond)
		c.rest()
		cmd := register.Command{Key: fmt.Sprint("r", 1+c.Rand().IntN(3)), Value: fmt.Sprintf("%s-%d", c.Name(), n)}
		cmd.Do = []string{"get", "get", "put", "put", "cas", "delete"}[c.Rand().IntN(6)]
		cmd.Old = seen[cmd.Key]
		if answer, ok := c.operate(cmd, 2*time.Second); ok {
			seen[cmd.Key] = answer.Value
		}
	}
}

// operate sends a command, and notes in the history what came of it. It reports whether an answer
// came in time.
func (c *client) operate(cmd register.Command, limit time.Duration) (answer register.Answer, ok bool) {
	op := c.Invoke(cmd.Do, cmd)
	err := c.request(limit, func(ctx context.Context, etcd *clientv3.Client) (err error) {
		answer, err = c.send(ctx, etcd, cmd)
		return err
	})
	if err != nil {
		op.Unknown(err.Error())
		return answer, false
	}
	op.OK(answer)
	c.audit.answered(c.member)
	return answer, true
}

// send sends a command, and tells the audit what was answered.
func (c *client) send(ctx context.Context, etcd *clientv3.Client, cmd register.Command) (answer register.Answer, err error) {
	request := c.audit.revisions.Begin(c.member)
	switch cmd.Do {
	case "get":
		r, err := etcd.Get(ctx, cmd.Key)
		if err != nil {
			return answer, err
		}
		request.Read(r.Header.Revision)
		for _, kv := range r.Kvs { // one at most
			answer.Value = string(kv.Value)
			c.audit.revisions.Value(c.member, kv.ModRevision, cmd.Key, answer.Value)
		}
		return answer, nil
	case "put":
		r, err := etcd.Put(ctx, cmd.Key, cmd.Value)
		if err == nil {
			request.Wrote(r.Header.Revision, cmd.Key, cmd.Value)
		}
		return register.Answer{Value: cmd.Value}, err
	case "delete":
		r, err := etcd.Delete(ctx, cmd.Key)
		if err == nil && r.Deleted > 0 {
			request.Wrote(r.Header.Revision, cmd.Key, "")
		}
		return answer, err
	}
	old := clientv3.Compare(clientv3.Value(cmd.Key), "=", cmd.Old)
	if cmd.Old == "" {
		old = clientv3.Compare(clientv3.CreateRevision(cmd.Key), "=", 0)
	}
	r, err := etcd.Txn(ctx).If(old).Then(clientv3.OpPut(cmd.Key, cmd.Value)).Commit()
	if err != nil || !r.Succeeded {
		return answer, err
	}
	request.Wrote(r.Header.Revision, cmd.Key, cmd.Value)
	return register.Answer{Value: cmd.Value, Done: true}, nil
}
