package shop

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/docs/examples/shop/internal/planted"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
)

// The checks.
const (
	takesOrders   = "the shop takes orders again"
	sendsReceipts = "each order gets a receipt"
	drains        = "a restart drops no request"
)

// FAULTLINE_SEEDS=500 runs more seeds.
var options = faultline.Options{Seeds: 5, Duration: 12 * time.Second, QuietFor: 5 * time.Second}

// TestShop runs the shop under crashes, SIGTERM, partitions and changing addresses.
func TestShop(t *testing.T) { faultline.Run(t, options, production("")) }

// TestRestarts restarts the API gracefully, as a deployment does.
func TestRestarts(t *testing.T) { faultline.Run(t, options, restarts("")) }

func production(bug planted.Bug) func(*faultline.World) {
	return func(w *faultline.World) {
		deploy(w, bug, w.Command("ledger", "./cmd/ledger"))
		w.Faults(append(fault.Default(), fault.NewAddresses()...))
	}
}

func restarts(bug planted.Bug) func(*faultline.World) {
	return func(w *faultline.World) {
		s := deploy(w, bug, w.Command("ledger", "./cmd/ledger"))
		w.Faults(fault.Rules{{Kind: fault.Terminate, Every: time.Second, Target: fault.Target{Group: "api"}}})
		w.Final(drains, s.checkAnswers)
	}
}

// deploy adds the rest of the shop to a ledger, with a customer.
func deploy(w *faultline.World, bug planted.Bug, ledger *faultline.Command) *shop {
	env := []string{"LEDGER_URL=http://ledger.shop.svc.cluster.local:8081", "BUG=" + string(bug)}
	ledger.Env(env...).Dir("/var/lib/ledger").Alias("ledger.shop.svc.cluster.local")
	w.Commands(2, "api", "./cmd/api", "-listen=:80").Env(env...)
	w.Command("worker", "./cmd/worker").Env(env...).Copy("config", "/etc/shop")

	s := &shop{}
	mail := w.GoServer("mail", s.mailService)
	w.Alias("mail.example.com", mail)
	w.NeverRestart(mail)
	w.GoClient("alice", s.customer)

	quiet, _ := w.QuietAt()
	w.Eventually(takesOrders, 4*time.Second, func() error {
		if s.streak < 4 || s.accepted[len(s.accepted)-4].at < quiet {
			return errors.New("four orders in a row were not accepted")
		}
		return nil
	})
	w.Final(sendsReceipts, func() error { return s.checkReceipts(quiet) })
	return s
}

// shop is what the outside world has seen.
type shop struct {
	accepted   []order
	streak     int // of accepted orders
	unanswered []string

	mu       sync.Mutex
	receipts []string
}

type order struct {
	id string
	at time.Duration // when it was sent
}

func (s *shop) customer(c *faultline.Client) {
	client := http.Client{Timeout: 2 * time.Second, Transport: &http.Transport{DisableKeepAlives: true}}
	for i := range c.Operations() {
		time.Sleep(250 * time.Millisecond)
		o := order{fmt.Sprint("order-", i), c.Sim().Now().Sub(0)}
		op := c.Invoke("order", o.id)
		resp, err := client.Post("http://api/orders/"+o.id, "", nil)
		if err != nil {
			s.streak, s.unanswered = 0, append(s.unanswered, o.id)
			op.Unknown(err.Error())
			continue
		}
		_ = resp.Body.Close()
		if resp.StatusCode != http.StatusOK {
			s.streak = 0
			op.Unknown(resp.Status)
			continue
		}
		s.streak, s.accepted = s.streak+1, append(s.accepted, o)
		op.OK("accepted")
	}
}

// mailService stands in for a provider. It sends nothing if the caller hangs up.
func (s *shop) mailService(*faultline.Node) {
	http.HandleFunc("POST /{order}", func(w http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body) // only then does the server notice a hang-up
		select {
		case <-r.Context().Done():
			w.WriteHeader(http.StatusRequestTimeout)
		case <-time.After(110 * time.Millisecond):
			s.mu.Lock()
			defer s.mu.Unlock()
			s.receipts = append(s.receipts, r.PathValue("order"))
		}
	})
	panic(http.ListenAndServe(":80", nil))
}

// checkReceipts leaves out the orders of the quiet phase, which may still be on their way.
func (s *shop) checkReceipts(quiet time.Duration) error {
	for _, o := range s.accepted {
		if o.at < quiet && !slices.Contains(s.receipts, o.id) {
			return fmt.Errorf("%s was accepted, and has no receipt", o.id)
		}
	}
	return nil
}

// checkAnswers allows a server that stops to refuse a request, but not to abandon one.
func (s *shop) checkAnswers() error {
	for _, id := range s.unanswered {
		if slices.Contains(s.receipts, id) {
			return fmt.Errorf("%s was placed, and the customer got no answer", id)
		}
	}
	return nil
}
