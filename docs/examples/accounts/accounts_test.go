package accounts

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/check/linear"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/simdisk"
)

// The names of the checks.
const (
	balances     = "balances are linearizable"
	hearsChanges = "a watcher hears of changes"
)

// TestAccounts runs three servers and four clients as they are deployed.
func TestAccounts(t *testing.T) {
	if testing.Short() {
		t.Skip("builds a test binary with the simulated runtime")
	}
	faultline.Run(t, faultline.Options{Seeds: 5}, deployment(Bugs{})) // the nightly workflow runs more
}

// deployment has disks without a journal, so that the service must sync directories.
func deployment(bugs Bugs) func(w *faultline.World) {
	return func(w *faultline.World) {
		servers := w.GoServers(3, func(n *faultline.Node) {
			Main(n.Name(), "/data/accounts", bugs)
		})
		w.CrashProfile(simdisk.KeepSubset, servers...)
		for _, name := range []string{"c1", "c2", "c3"} {
			w.GoClient(name, customer)
		}
		w.GoClient("watcher", watch)
		w.Faults(fault.Default())
		w.CheckHistory(balances, linear.Counter(calls))
		w.Final(hearsChanges, func() error { return heard(w.History()) })
	}
}

// request is the input of an operation.
type request struct {
	account string
	amount  int64 // 0 reads
}

func (r request) String() string {
	if r.amount == 0 {
		return r.account
	}
	return fmt.Sprintf("%s %+d", r.account, r.amount)
}

// watched is the account that the watcher looks at.
const watched = "n1.watched"

// customer adds to accounts, moves amounts between them, and reads them. All amounts are 1:
// of many requests without an answer, the checker need not find out which were carried out.
func customer(c *faultline.Client) {
	api := &api{client: http.Client{Timeout: time.Second}}
	for n := range c.Operations() {
		c.Sleep(time.Duration(c.Rand().IntN(60)) * time.Millisecond)
		server := fmt.Sprint("n", 1+c.Rand().IntN(3))
		owner := fmt.Sprint("n", 1+c.Rand().IntN(3))
		a, b := owner+".alice", owner+".bob"
		if c.Rand().IntN(2) == 0 {
			a, b = b, a
		}
		id := fmt.Sprintf("%s-%d", c.Node().Name(), n)
		switch c.Rand().IntN(5) {
		case 0:
			op := c.Invoke("get", request{account: a})
			api.finish(op, server, "GET", a, "", nil)
		case 1, 2:
			op := c.Invoke("add", request{a, 1})
			api.finish(op, server, "POST", a, "", url.Values{"id": {id}, "amount": {"1"}})
		case 3: // one request that changes two accounts
			from, to := c.Invoke("move", request{a, -1}), c.Invoke("move", request{b, 1})
			api.move(from, to, server, a, url.Values{"id": {id}, "to": {b}, "amount": {"1"}})
		case 4: // two changes close to each other
			for _, half := range []string{"a", "b"} {
				op := c.Invoke("add", request{watched, 1})
				api.finish(op, server, "POST", watched, "", url.Values{"id": {id + half}, "amount": {"1"}})
			}
		}
	}
}

// api sends requests and records what becomes of them.
type api struct{ client http.Client }

func (a *api) send(server, method, account, action string, form url.Values) (status int, body string, err error) {
	req, err := http.NewRequest(method, "http://"+server+"/accounts/"+account+action+"?"+form.Encode(), nil)
	if err != nil {
		return 0, "", err
	}
	resp, err := a.client.Do(req)
	if err != nil {
		return 0, "", err
	}
	text, err := io.ReadAll(resp.Body)
	return resp.StatusCode, string(text), errors.Join(err, resp.Body.Close())
}

// finish sends the request of an operation whose answer is a balance.
func (a *api) finish(op *faultline.Op, server, method, account, action string, form url.Values) {
	status, body, err := a.send(server, method, account, action, form)
	var balance int64
	if err == nil && status == http.StatusOK {
		_, err = fmt.Sscan(body, &balance)
	}
	end(op, status, balance, err)
}

func (a *api) move(from, to *faultline.Op, server, account string, form url.Values) {
	status, body, err := a.send(server, "POST", account, "/move", form)
	var left, right int64
	if err == nil && status == http.StatusOK {
		_, err = fmt.Sscan(body, &left, &right)
	}
	end(from, status, left, err)
	end(to, status, right, err)
}

// end records the outcome of an operation. Only a refusal says that nothing was changed.
func end(op *faultline.Op, status int, balance int64, err error) {
	switch {
	case err != nil:
		op.Unknown(err.Error())
	case status == http.StatusServiceUnavailable:
		op.Fail("refused")
	case status != http.StatusOK:
		op.Unknown(http.StatusText(status))
	default:
		op.OK(balance)
	}
}

// calls translates operations for the checker.
func calls(op *history.Operation) linear.Call {
	r := op.Input.(request)
	balance, _ := op.Output.(int64)
	if r.amount == 0 {
		return linear.Count(r.account, balance)
	}
	return linear.AddAndGet(r.account, r.amount, balance)
}

// watch waits for changes of one account.
func watch(c *faultline.Client) {
	api := &api{client: http.Client{Timeout: time.Second}}
	known := int64(0)
	for range c.Operations() {
		op := c.Invoke("watch", request{account: watched})
		status, body, err := api.send("n1", "GET", watched, "", url.Values{"not": {fmt.Sprint(known)}})
		if err != nil || status != http.StatusOK {
			op.Unknown("no answer")
			c.Sleep(10 * time.Millisecond)
			continue
		}
		if _, err := fmt.Sscan(body, &known); err != nil {
			op.Unknown(err.Error())
			continue
		}
		op.OK(known)
	}
}

// heard returns an error if the watcher was told of no change although one was made, and
// acknowledged, long before the answer.
func heard(h *history.History) error {
	list := h.Operations()
	last := int64(0)
	for i := range list {
		op := &list[i]
		if op.Function != "watch" || op.Status != history.OK {
			continue
		}
		balance := op.Output.(int64)
		if change := changeDuring(list, op); balance == last && change != nil {
			return fmt.Errorf("%v was told that nothing has changed, after %v", op, change)
		}
		last = balance
	}
	return nil
}

// changeDuring returns an addition that began during a watch and ended long before it. It leaves
// out watches that took much longer than the server waits: when it has looked is not known then,
// because its answer was on its way for long.
func changeDuring(list []history.Operation, watch *history.Operation) *history.Operation {
	if watch.Return.Time-watch.Invoke.Time > watchFor*3/2 {
		return nil
	}
	for i := range list {
		op := &list[i]
		r := op.Input.(request)
		if r.account == watched && r.amount != 0 && op.Status == history.OK &&
			op.Invoke.Time > watch.Invoke.Time && op.Return.Time < watch.Return.Time-watchFor/2 {
			return op
		}
	}
	return nil
}
