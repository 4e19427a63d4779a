package services

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/services/redis"
	goredis "github.com/redis/go-redis/v9"
)

func TestRedisKeysExpireInVirtualTime(t *testing.T) {
	faultline.Run(t, faultline.Options{Duration: 2 * time.Hour, Seeds: 1}, func(w *faultline.World) {
		redis.Add(w, "cache", redis.Options{Password: "secret"})
		client(w, "c1", func(*faultline.Client) {
			cache := goredis.NewClient(must(goredis.ParseURL("redis://:secret@cache:6379")))
			check(cache.Set(ctx, "session", "alice", time.Hour).Err())
			time.Sleep(time.Hour - time.Second)
			must(cache.Get(ctx, "session").Result())
			time.Sleep(2 * time.Second)
			if err := cache.Get(ctx, "session").Err(); !errors.Is(err, goredis.Nil) {
				panic(fmt.Sprint("an expired key gives ", err))
			}
		})
	})
}

// Under random faults a cache loses its keys, and a persistent server keeps them.
func TestRedisRestarts(t *testing.T) {
	deterministic(t)
	const kept = "the counter never goes back"
	setup := func(opt redis.Options) func(w *faultline.World) {
		return func(w *faultline.World) {
			redis.Add(w, "cache", opt)
			networkFaults(w)
			client(w, "c1", func(*faultline.Client) {
				cache, last := goredis.NewClient(&goredis.Options{Addr: "cache:6379", ReadTimeout: time.Second}), int64(0)
				for ; faulty(w) || last == 0; time.Sleep(100 * time.Millisecond) {
					if n, err := cache.Incr(ctx, "counter").Result(); err == nil && n <= last {
						w.Fail(kept, "%d follows %d", n, last)
					} else if err == nil {
						last = n
					}
				}
			})
		}
	}
	opt := faultline.Options{Duration: 30 * time.Second, QuietFor: 20 * time.Second, Seeds: 20}
	t.Run("cache", func(t *testing.T) { faultline.ExpectFailure(t, opt, kept, setup(redis.Options{})) })
	t.Run("persistent", func(t *testing.T) { faultline.Run(t, opt, setup(redis.Options{Persistent: true})) })
}
