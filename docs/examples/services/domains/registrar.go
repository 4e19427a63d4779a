package main

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log"
	"maps"
	"net/http"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

var errTaken = errors.New("the name is taken")

type registrar struct {
	pool  *pgxpool.Pool
	total *cachedCount // of the domains
}

// register stores a domain with its first record. The loser of a race for a name violates a constraint. A rollback
// leaves a gap in the numbers.
func (reg registrar) register(ctx context.Context, r *http.Request) (any, error) {
	name := r.FormValue("name")
	var secret [16]byte
	rand.Read(secret[:])
	var number int
	err := pgx.BeginFunc(ctx, reg.pool, func(tx pgx.Tx) error {
		var taken bool
		if err := tx.QueryRow(ctx, "SELECT count(*) > 0 FROM domains WHERE name = $1", name).Scan(&taken); err != nil {
			return err
		}
		if taken {
			return errTaken
		}
		const insert = "INSERT INTO domains (name, secret) VALUES ($1, $2) RETURNING number"
		if err := tx.QueryRow(ctx, insert, name, secret).Scan(&number); err != nil {
			return err
		}
		_, err := tx.Exec(ctx, "INSERT INTO records (domain, host) VALUES ($1, '@')", number)
		return err
	})
	return map[string]int{"number": number}, err
}

// update changes the domain of a request. The values of the assignments begin at $2.
func (reg registrar) update(ctx context.Context, r *http.Request, assignments string, values ...any) error {
	query := "UPDATE domains SET changed = now(), " + assignments + " WHERE number = $1 RETURNING number"
	return reg.pool.QueryRow(ctx, query, append([]any{r.PathValue("number")}, values...)...).Scan(new(int))
}

func (reg registrar) setContact(ctx context.Context, r *http.Request) (any, error) {
	return nil, reg.update(ctx, r, "mail = $2", r.FormValue("mail"))
}

// renew changes nothing but times.
func (reg registrar) renew(ctx context.Context, r *http.Request) (any, error) {
	return nil, reg.update(ctx, r, "expires = expires + interval '365 days'")
}

// verify asks the registry about a domain. If that fails, it records the error on purpose.
func (reg registrar) verify(ctx context.Context, r *http.Request) (any, error) {
	client := http.Client{Timeout: timeout / 2}
	resp, err := client.Head("http://registry/")
	if err == nil {
		err = resp.Body.Close()
		if resp.StatusCode != http.StatusOK {
			err = fmt.Errorf("the registry answers %s", resp.Status)
		}
	}
	if err != nil {
		return nil, errors.Join(err, reg.update(ctx, r, "last_error = $2", err.Error()))
	}
	return nil, reg.update(ctx, r, "verified = true, last_error = ''")
}

// addRecord uses up a number even if the record exists.
func (reg registrar) addRecord(ctx context.Context, r *http.Request) (any, error) {
	const insert = "INSERT INTO records (domain, host) VALUES ($1, $2) ON CONFLICT DO NOTHING"
	_, err := reg.pool.Exec(ctx, insert, r.PathValue("number"), r.FormValue("host"))
	return nil, err
}

// publishRecords finishes the work of register and addRecord, seconds later.
func (reg registrar) publishRecords() {
	for range time.Tick(3 * time.Second) {
		ctx, cancel := context.WithTimeout(context.Background(), timeout)
		if _, err := reg.pool.Exec(ctx, "UPDATE records SET published = now() WHERE published IS NULL"); err != nil {
			log.Print("publishing records: ", err)
		}
		cancel()
	}
}

func (reg registrar) removeExpired() {
	for range time.Tick(time.Minute) {
		ctx, cancel := context.WithTimeout(context.Background(), timeout)
		if _, err := reg.pool.Exec(ctx, "DELETE FROM domains WHERE expires < now()"); err != nil {
			log.Print("removing expired domains: ", err)
		}
		cancel()
	}
}

// remove may fail after it has deleted the records, and a retry then finishes it. Two calls at once can both succeed.
func (reg registrar) remove(ctx context.Context, r *http.Request) (any, error) {
	number := r.PathValue("number")
	if err := reg.pool.QueryRow(ctx, "SELECT 1 FROM domains WHERE number = $1", number).Scan(new(int)); err != nil {
		return nil, err
	}
	if _, err := reg.pool.Exec(ctx, "DELETE FROM records WHERE domain = $1", number); err != nil {
		return nil, err
	}
	_, err := reg.pool.Exec(ctx, "DELETE FROM domains WHERE number = $1", number)
	return nil, err
}

func (reg registrar) domains(ctx context.Context, _ *http.Request) (any, error) {
	return reg.list(ctx, `SELECT coalesce(jsonb_object_agg(name,
		to_jsonb(d) || jsonb_build_object('url', '/domains/' || number)), '{}') FROM domains d`)
}

func (reg registrar) records(ctx context.Context, r *http.Request) (any, error) {
	const query = "SELECT coalesce(jsonb_object_agg(host, r), '{}') FROM records r WHERE domain = $1"
	return reg.list(ctx, query, r.PathValue("number"))
}

// names returns a page of the names. Its total comes from another query, and can be out of date.
func (reg registrar) names(ctx context.Context, r *http.Request) (any, error) {
	rows, _ := reg.pool.Query(ctx, "SELECT name FROM domains WHERE name > $1 ORDER BY name LIMIT 2", r.FormValue("after"))
	names, err := pgx.CollectRows(rows, pgx.RowTo[string]) // it returns the error of the query too
	if err != nil {
		return nil, err
	}
	total, err := reg.total.get(func(n *int) error { return reg.pool.QueryRow(ctx, "SELECT count(*) FROM domains").Scan(n) })
	return map[string]any{"names": names, "total": total}, err
}

// list returns the values of the JSON object that a query makes, in the order of a map.
func (reg registrar) list(ctx context.Context, query string, args ...any) (any, error) {
	var items map[string]any
	err := reg.pool.QueryRow(ctx, query, args...).Scan(&items)
	return slices.Collect(maps.Values(items)), err
}
