package main

import (
	"fmt"
	"log"
	"net/http"
	"os"
	"os/signal"
	"syscall"
	"time"
)

// With TALLY_POLLS, the command has a slow request and a third bug: it exits at SIGTERM without finishing its requests.
func init() {
	if os.Getenv("TALLY_POLLS") == "" {
		return
	}
	http.HandleFunc("POST /poll", func(http.ResponseWriter, *http.Request) {
		time.Sleep(50 * time.Millisecond)
		if err := os.WriteFile("poll", nil, 0o600); err != nil {
			log.Fatal(err)
		}
	})
	http.HandleFunc("GET /poll", func(w http.ResponseWriter, _ *http.Request) {
		_, err := os.Stat("poll")
		fmt.Fprintf(w, `{"open": %t}`, err == nil)
	})
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGTERM)
	go func() {
		<-signals
		os.Exit(0)
	}()
}
