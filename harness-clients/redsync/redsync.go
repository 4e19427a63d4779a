// Package redsync tests the locks of [github.com/go-redsync/redsync/v4], which are held at a
// majority of three Redis servers.
package redsync

import (
	"context"
	"fmt"
	"io"
	"log"
	"slices"
	"testing"
	"time"

	"github.com/alicebob/miniredis/v2"
	"github.com/go-redsync/redsync/v4"
	driver "github.com/go-redsync/redsync/v4/redis"
	pools "github.com/go-redsync/redsync/v4/redis/goredis/v9"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	clients "github.com/hmdsefi/faultline/harness-clients"
	"github.com/redis/go-redis/v9"
)

// The names of the checks.
const (
	exclusive = "a lock has one holder"
	free      = "the lock can be taken when the faults are over"
)

// longest is the longest time that a lock lasts without being extended.
const longest = 3 * time.Second

var servers = []string{"n1", "n2", "n3"}

// Test runs clients that take turns under random faults, once for each seed.
func Test(t *testing.T) {
	t.Helper()
	opt := faultline.Options{Duration: 35 * time.Second, QuietFor: clients.Liveness + time.Second, Seeds: 1}
	faultline.Run(t, opt, func(w *faultline.World) {
		Setup(w)
		w.Faults(Faults())
	})
}

// Faults returns [clients.Faults] without the clock faults, because the algorithm relies on
// clocks that run at nearly the same speed.
func Faults() fault.Rules {
	return slices.DeleteFunc(clients.Faults(), func(r fault.Rule) bool {
		kind, _ := r.Kind.Info()
		return kind.Area == fault.AreaClock
	})
}

// Setup adds three servers, three clients, and the checks. Each call of Lock asks the servers only
// once, because v4.18.1 can lose a lock that it got at a later try.
func Setup(w *faultline.World) {
	expiry := time.Duration(w.Draw("ms that a lock lasts", 500, int(longest/time.Millisecond))) * time.Millisecond
	turns := w.Draw("times that a lock is extended", 0, 10)
	w.Describe(fmt.Sprintf("redsync, locks that last %v and are extended up to %d times", expiry, turns))
	w.GoServers(len(servers), func(*faultline.Node) { serve() })
	holders := &holders{world: w}
	for _, name := range []string{"c1", "c2", "c3"} {
		w.GoClient(name, func(c *faultline.Client) {
			p := &program{Client: c, holders: holders, expiry: expiry, turns: turns}
			p.main()
		})
	}
	w.Eventually(free, clients.Liveness, holders.next())
}

// serve is the program of a server. It keeps nothing on disk, so after a start it waits until
// all locks have ended that it can have forgotten.
func serve() {
	time.Sleep(longest)
	server := miniredis.NewMiniRedis()
	server.ClockTTL(true)
	if err := server.StartAddr(":6379"); err != nil {
		log.Fatal(err)
	}
	select {}
}

// program is a process that does something which others must not do at the same time.
type program struct {
	*faultline.Client
	holders *holders
	expiry  time.Duration
	turns   int
}

// connect returns a client of all servers.
func connect() *redsync.Redsync {
	log.SetOutput(io.Discard)
	redis.SetLogger(silent{})
	var all []driver.Pool
	for _, s := range servers {
		all = append(all, pools.NewPool(redis.NewClient(&redis.Options{
			Addr: s + ":6379", MaxRetries: -1, DialTimeout: 200 * time.Millisecond, ReadTimeout: 200 * time.Millisecond, WriteTimeout: 200 * time.Millisecond,
		})))
	}
	return redsync.New(all...)
}

func (p *program) main() {
	locks := connect()
	for range p.Operations() {
		p.Sleep(time.Duration(p.Rand().IntN(300)) * time.Millisecond)
		turns := p.Rand().IntN(p.turns + 1)
		op := p.Invoke("lock", fmt.Sprintf("extend %d times", turns))
		lock, err := p.lock(locks)
		if err != nil {
			op.Fail(err.Error())
			continue
		}
		p.holders.take(p.Client, time.Until(lock.Until()))
		for range turns {
			p.Sleep(p.expiry / 4)
			if ok, err := lock.Extend(); !ok || err != nil {
				break
			}
			p.holders.extend(p.Client, time.Until(lock.Until()))
		}
		p.holders.release(p.Client)
		_, err = lock.Unlock()
		op.OK(err)
	}
}

// lock takes the lock, and asks the servers up to five times for it.
func (p *program) lock(locks *redsync.Redsync) (lock *redsync.Mutex, err error) {
	for range 5 {
		lock = locks.NewMutex("job", redsync.WithExpiry(p.expiry), redsync.WithTries(1))
		if err = lock.Lock(); err == nil {
			break
		}
		p.Sleep(time.Duration(50+p.Rand().IntN(200)) * time.Millisecond)
	}
	return lock, err
}

type silent struct{}

func (silent) Printf(context.Context, string, ...any) {}
