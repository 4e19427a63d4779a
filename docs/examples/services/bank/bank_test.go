package main

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"testing"
	"testing/cryptotest"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/services/postgres"
)

var options = faultline.Options{Duration: 4 * time.Second, Seeds: 10}

// TestBank passes, unless BANK_BUG names a bug to plant.
func TestBank(t *testing.T) { faultline.Run(t, options, deployment(os.Getenv("BANK_BUG"))) }

// The names of the checks.
const (
	balancesMatch = "balances match their entries"
	limitHolds    = "the daily limit holds"
	appliedOnce   = "a request is applied once"
	noServerError = "no request ends with status 500"
	oneReceipt    = "a job has one receipt"
	jobForEach    = "each deposit has a job"
)

func deployment(bug string) func(w *faultline.World) {
	return func(w *faultline.World) {
		db := postgres.Add(w, "db", postgres.Options{
			Migrations: "migrations",
			Settings:   map[string]string{"deadlock_timeout": "200ms", "idle_in_transaction_session_timeout": "2s"},
		})
		w.Commands(2, "bank", ".", "-bug="+bug).Env("DATABASE_URL=postgres://db/app")
		for _, name := range []string{"alice", "bob", "carol"} {
			w.GoClient(name, func(c *faultline.Client) { customer(w, c) })
		}
		w.Faults(fault.Default())
		db.ExpectNoRows(balancesMatch, "SELECT id FROM accounts a WHERE balance <> (SELECT coalesce(sum(amount), 0) FROM entries WHERE account = a.id)")
		db.ExpectNoRows(limitHolds, "SELECT account, day FROM withdrawals GROUP BY account, day HAVING sum(amount) > 100")
		db.ExpectNoRows(appliedOnce, "SELECT request FROM entries GROUP BY request, account HAVING count(*) > 1")
		db.ExpectNoRows(oneReceipt, "SELECT job FROM receipts GROUP BY job HAVING count(*) > 1")
		db.ExpectNoRows(jobForEach, "SELECT request FROM entries WHERE kind = 'deposit' EXCEPT SELECT request FROM outbox")
	}
}

// customer sends random requests to random replicas until the faults are over.
func customer(w *faultline.World, c *faultline.Client) {
	client := http.Client{Timeout: 2 * time.Second}
	quiet, _ := w.QuietAt()
	for n := range c.Operations() {
		random, now := c.Rand(), time.Duration(c.Sim().Now())
		if now > quiet {
			return
		}
		const round = 100 * time.Millisecond // customers act at about the same time, so that they meet
		c.Sleep(round - now%round + time.Duration(random.IntN(5000))*time.Microsecond)
		account := 1 + random.IntN(2)
		path := []string{
			fmt.Sprintf("/deposits?account=%d&amount=%d", account, 1+random.IntN(9)),
			fmt.Sprintf("/transfers?account=%d&to=%d&amount=1", account, 3-account),
			fmt.Sprintf("/withdrawals?account=%d&day=%d&amount=60", account, now/(2*round)),
		}[random.IntN(3)]
		op := c.Invoke("POST", path)
		resp, err := client.Post(fmt.Sprintf("http://bank-%d%s&id=%s-%d", random.IntN(2), path, c.Name(), n), "", nil)
		if err != nil {
			op.Unknown(err.Error())
			continue
		}
		body, _ := io.ReadAll(resp.Body) // it only explains the status
		_ = resp.Body.Close()
		switch resp.StatusCode {
		case http.StatusOK:
			op.OK(nil)
		case http.StatusConflict:
			op.Fail(string(body))
		case http.StatusInternalServerError:
			w.Fail(noServerError, "%s", body)
		default:
			op.Unknown(string(body))
		}
	}
}

// Each planted bug breaks its check within 200 seeds. With THOROUGH=1 the failure is also shrunk.
func TestFindsPlantedBugs(t *testing.T) {
	for _, planted := range []struct{ bug, check string }{
		{lostUpdate, balancesMatch},
		{writeSkew, limitHolds},
		{retriedCommit, appliedOnce},
		{deadlock, noServerError},
		{jobTwice, oneReceipt},
		{lateOutbox, jobForEach},
	} {
		t.Run(planted.bug, func(t *testing.T) {
			opt := options
			opt.Seeds = 200
			seed := faultline.ExpectFailure(t, opt, planted.check, deployment(planted.bug))
			if os.Getenv("THOROUGH") != "" {
				shrinksToTen(t, seed, deployment(planted.bug))
			}
		})
	}
}

// shrinksToTen fails the test unless the failure of a seed shrinks to at most ten operations.
func shrinksToTen(t *testing.T, seed uint64, setup func(w *faultline.World)) {
	t.Helper()
	opt := options
	opt.ShrinkBudget = time.Minute
	cryptotest.SetGlobalRandom(t, seed)
	out, err := faultline.Record(opt, seed, setup)
	if err != nil {
		t.Fatal(err)
	}
	small, err := faultline.Shrink(t, opt, out.Schedule, setup)
	if err != nil || small.Schedule == nil {
		t.Fatalf("the failure does not shrink: %v %s", err, small.Note)
	}
	t.Log(small.Text)
	if _, _, operations := small.Schedule.Count(); operations > 10 {
		t.Errorf("%d operations are left, want at most 10", operations)
	}
}
