// Command worker mails a receipt for each order in the ledger, at least once.
package main

import (
	"context"
	"flag"
	"log"
	"net/http"
	"net/url"
	"os"
	"strings"
	"text/template"
	"time"

	"github.com/hmdsefi/faultline/docs/examples/shop/internal/planted"
	"github.com/hmdsefi/faultline/docs/examples/shop/internal/service"
)

var (
	receiptFile = flag.String("receipt", "/etc/shop/receipt.tmpl", "template of a receipt")
	mailURL     = flag.String("mail", "http://mail.example.com", "service that sends mail")
	ledgerURL   = os.Getenv("LEDGER_URL")
)

func main() {
	flag.Parse()
	receipt, err := template.ParseFiles(*receiptFile)
	if err != nil {
		log.Fatal(err)
	}
	ctx, stop := service.UntilSignal()
	defer stop()
	for ctx.Err() == nil {
		if !work(ctx, receipt) {
			time.Sleep(200 * time.Millisecond)
		}
	}
}

// work mails the receipt of one order. It reports false if there is none, or after an error: the
// ledger hands the order out again.
func work(ctx context.Context, receipt *template.Template) bool {
	order, err := service.Post(ctx, http.DefaultClient, ledgerURL+"/next", "")
	if err != nil || order == "" {
		return false
	}
	var text strings.Builder
	if err := receipt.Execute(&text, order); err != nil {
		log.Fatal(err)
	}
	_, err = service.Post(ctx, http.DefaultClient, *mailURL+"/"+url.PathEscape(order), text.String())
	if err != nil {
		log.Print(err)
	}
	if planted.LoseJob.On() && ctx.Err() != nil {
		err = nil // an error during the shutdown is expected, after all
	}
	if err != nil {
		return false
	}
	_, err = service.Post(context.WithoutCancel(ctx), http.DefaultClient, ledgerURL+"/done/"+url.PathEscape(order), "")
	return err == nil
}
