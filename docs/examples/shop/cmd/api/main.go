// Command api takes orders from customers, and records them in the ledger.
package main

import (
	"context"
	"flag"
	"log"
	"net"
	"net/http"
	"net/url"
	"os"
	"sync"

	"github.com/hmdsefi/faultline/docs/examples/shop/internal/planted"
	"github.com/hmdsefi/faultline/docs/examples/shop/internal/service"
)

var listen = flag.String("listen", ":8080", "address to serve customers on")

func main() {
	flag.Parse()
	ledger := os.Getenv("LEDGER_URL")
	client := &http.Client{Transport: &http.Transport{DialContext: new(dialer).dial}}
	http.HandleFunc("POST /orders/{id}", func(w http.ResponseWriter, r *http.Request) {
		if _, err := service.Post(r.Context(), client, ledger+"/orders/"+url.PathEscape(r.PathValue("id")), ""); err != nil {
			log.Print(err)
			http.Error(w, "try again later", http.StatusServiceUnavailable)
		}
	})
	if err := service.Serve(*listen); err != nil {
		log.Fatal(err)
	}
}

// dialer connects to the ledger.
type dialer struct {
	resolved sync.Map // addresses by host and port
}

func (d *dialer) dial(ctx context.Context, network, address string) (net.Conn, error) {
	if known, ok := d.resolved.Load(address); ok {
		address = known.(string)
	}
	conn, err := new(net.Dialer).DialContext(ctx, network, address)
	if err == nil && planted.CacheAddress.On() {
		d.resolved.Store(address, conn.RemoteAddr().String())
	}
	return conn, err
}
