package etcd

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/check/register"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/workload"
)

// The names of the checks of the scripted tests.
const (
	linearizable = "registers are linearizable"
	progress     = "all members serve again"
)

// user is a client of a scripted test. The test decides when it calls its member.
type user struct {
	*faultline.Client
	member string
	store  *store

	servedAt time.Duration // when the member has last responded
}

// addUser adds a client that runs a program.
func addUser(a *audit, name, member string, dial dialer, program func(*user)) *user {
	u := &user{member: member, store: newStore(a.revisions, dial)}
	a.GoClient(name, func(c *faultline.Client) {
		u.Client = c
		program(u)
	})
	return u
}

// operate sends a command, and records its outcome. It reports whether a response came in time.
func (u *user) operate(cmd register.Command, limit time.Duration) bool {
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()
	op, call := u.Invoke(cmd.Do, cmd), workload.Call{Context: ctx, Node: u.member, Client: u.Client}
	var answer register.Answer
	var err error
	switch cmd.Do {
	case "get":
		answer.Value, err = u.store.get(call, cmd.Key)
	case "put":
		answer.Value, err = cmd.Value, u.store.put(call, cmd.Key, cmd.Value)
	case "cas":
		if answer.Done, err = u.store.compareAndSwap(call, cmd.Key, cmd.Old, cmd.Value); answer.Done {
			answer.Value = cmd.Value
		}
	}
	if err != nil {
		op.Unknown(err.Error())
		return false
	}
	op.OK(answer)
	u.servedAt = time.Duration(u.Sim().Now())
	return true
}

// areServed returns an error unless each of the users has had a response since some time.
func areServed(since time.Duration, users ...*user) error {
	if i := slices.IndexFunc(users, func(u *user) bool { return u.servedAt <= since }); i >= 0 {
		return fmt.Errorf("%s has not responded to its client", users[i].member)
	}
	return nil
}
