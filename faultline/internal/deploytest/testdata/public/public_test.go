// Package public runs the released main packages of other projects. It is below testdata because it
// downloads them:
//
//	FAULTLINE_CHECK_DETERMINISM=1 go test ./faultline/internal/deploytest/testdata/public
package public

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
)

// nsqd needs two heartbeats, of 15 seconds each, to register with a lookupd that has restarted.
var options = faultline.Options{Seeds: 20, Duration: 55 * time.Second, QuietFor: 45 * time.Second}

// call returns the body of a successful response.
func call(method, url, body string) (string, error) {
	req, err := http.NewRequest(method, url, strings.NewReader(body))
	if err != nil {
		return "", err
	}
	resp, err := (&http.Client{Timeout: time.Second}).Do(req)
	if err != nil {
		return "", err
	}
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	if err == nil && resp.StatusCode >= 300 {
		err = fmt.Errorf("%s: %s", url, resp.Status)
	}
	return string(text), err
}

// works adds a client that tries something again and again. It must succeed after the faults.
func works(w *faultline.World, what string, try func(round int) error) {
	quiet, _ := w.QuietAt()
	last := fmt.Errorf("nothing was tried")
	w.GoClient("client", func(c *faultline.Client) {
		for i := range c.Operations() {
			time.Sleep(500 * time.Millisecond)
			began := c.Sim().Now().Sub(0)
			op := c.Invoke(what, i)
			err := try(i)
			if err != nil {
				op.Unknown(err.Error())
			} else {
				op.OK(nil)
			}
			if began >= quiet {
				last = err
			}
		}
	})
	w.Eventually(what, 44*time.Second, func() error { return last })
	w.Faults(fault.Default())
}

func TestNSQ(t *testing.T) {
	faultline.Run(t, options, func(w *faultline.World) {
		w.Command("lookupd", "github.com/nsqio/nsq/apps/nsqlookupd@v1.3.0", "-log-level=fatal")
		w.Commands(2, "nsqd", "github.com/nsqio/nsq/apps/nsqd@v1.3.0", "-log-level=fatal", "-lookupd-tcp-address=lookupd:4160", "-data-path=/data").Dir("/data")
		works(w, "publish and discover", func(round int) error {
			if _, err := call("POST", "http://nsqd:4151/pub?topic=orders", fmt.Sprint(round)); err != nil {
				return err
			}
			producers, err := call("GET", "http://lookupd:4161/lookup?topic=orders", "")
			if err == nil && !strings.Contains(producers, `"hostname":"nsqd-`) {
				err = fmt.Errorf("the topic has no producer: %s", producers)
			}
			return err
		})
	})
}

func TestNATS(t *testing.T) {
	faultline.Run(t, options, func(w *faultline.World) {
		w.Commands(3, "nats", "github.com/nats-io/nats-server/v2@v2.14.4", "-c", "/etc/nats.conf", "-n", "$(HOSTNAME)").File("/etc/nats.conf", `
			http: 8222
			log_file: /var/log/nats.log
			cluster { name: test, port: 6222, pool_size: -1, routes: ["nats://nats-0:6222", "nats://nats-1:6222", "nats://nats-2:6222"] }
		`)
		works(w, "the cluster is connected", func(int) error {
			routes, err := call("GET", "http://nats:8222/routez", "")
			if err == nil && !strings.Contains(routes, `"num_routes": 2`) {
				err = fmt.Errorf("a route is missing: %s", routes)
			}
			return err
		})
	})
}
