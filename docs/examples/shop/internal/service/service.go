// Package service has what the binaries of the shop have in common.
package service

import (
	"context"
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"

	"github.com/hmdsefi/faultline/docs/examples/shop/internal/planted"
)

func init() { log.SetFlags(log.Lshortfile) }

// UntilSignal returns a context that is canceled when the process is asked to stop.
func UntilSignal() (context.Context, context.CancelFunc) {
	return signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
}

// Serve serves http.DefaultServeMux until the process is asked to stop. It then finishes the
// requests that have begun.
func Serve(address string) error {
	ctx, stop := UntilSignal()
	defer stop()
	server := &http.Server{Addr: address, ReadTimeout: time.Second}
	failed := make(chan error, 1)
	go func() { failed <- server.ListenAndServe() }()
	select {
	case err := <-failed:
		return err
	case <-ctx.Done():
	}
	log.Print("shutting down")
	if planted.DropRequests.On() {
		return server.Close()
	}
	return server.Shutdown(context.Background())
}

// Post sends a request, and returns the body of a successful response.
func Post(ctx context.Context, client *http.Client, url, body string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, url, strings.NewReader(body))
	if err != nil {
		return "", err
	}
	resp, err := client.Do(req)
	if err != nil {
		return "", err
	}
	defer func() { _ = resp.Body.Close() }()
	answer, err := io.ReadAll(resp.Body)
	if err == nil && resp.StatusCode != http.StatusOK {
		err = fmt.Errorf("%s: %s", url, resp.Status)
	}
	return string(answer), err
}
