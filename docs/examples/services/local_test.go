package services

import (
	"sync"
	"testing"

	"github.com/jackc/pgx/v5/pgxpool"
	goredis "github.com/redis/go-redis/v9"

	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/services/postgres"
	"github.com/hmdsefi/faultline/services/redis"
)

// Each visit gets its own number from Redis, in every order of the statements.
func TestLocalServers(t *testing.T) {
	servers := postgres.Local("db", postgres.Options{Schema: "CREATE TABLE visits (n int)"}).And(redis.Local(""))
	faultline.TestWith(t, faultline.Options{With: servers}, func(t *testing.T) {
		ctx := t.Context()
		db, err := pgxpool.New(ctx, "postgres://db/site")
		if err != nil {
			t.Fatal(err)
		}
		defer db.Close()
		cache := goredis.NewClient(&goredis.Options{Password: "secret"})
		defer func() { _ = cache.Close() }()

		var wg sync.WaitGroup
		for range 2 {
			wg.Go(func() {
				number := cache.Eval(ctx, "return redis.call('INCR', KEYS[1])", []string{"visits"}).Val()
				if _, err := db.Exec(ctx, "INSERT INTO visits VALUES ($1)", number); err != nil {
					t.Error(err)
				}
			})
		}
		wg.Wait()
		var sum int
		if err := db.QueryRow(ctx, "SELECT sum(n) FROM visits").Scan(&sum); sum != 1+2 {
			t.Errorf("the numbers add up to %d (%v)", sum, err)
		}
	})
}
