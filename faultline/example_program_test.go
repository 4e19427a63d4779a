package faultline_test

import (
	"errors"
	"fmt"
	"net/http"
	"sync"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
)

// An example cannot have a *testing.T, so TestProgramExamples runs these.
var t *testing.T

func TestProgramExamples(parent *testing.T) {
	for name, example := range map[string]func(){"Run": ExampleRun, "Test": ExampleTest} {
		parent.Run(name, func(sub *testing.T) {
			t = sub
			example()
		})
	}
}

// An HTTP server must answer again when the faults are over.
func ExampleRun() {
	faultline.Run(t, faultline.Options{Seeds: 5}, func(w *faultline.World) {
		w.GoServer("api", func(*faultline.Node) {
			http.HandleFunc("/health", func(w http.ResponseWriter, _ *http.Request) { _, _ = fmt.Fprintln(w, "ok") })
			panic(http.ListenAndServe(":80", nil))
		})
		lastAnswer := time.Duration(0)
		w.GoClient("monitor", func(c *faultline.Client) {
			client := http.Client{Timeout: 500 * time.Millisecond}
			for range c.Operations() {
				time.Sleep(100 * time.Millisecond)
				if resp, err := client.Get("http://api/health"); err == nil {
					_ = resp.Body.Close()
					lastAnswer = time.Duration(c.Sim().Now())
				}
			}
		})
		w.Faults(fault.Default())
		quiet, _ := w.QuietAt()
		w.Eventually("the server answers", 2*time.Second, func() error {
			if lastAnswer < quiet {
				return errors.New("it has not answered since the last fault")
			}
			return nil
		})
	})
}

// An ordinary test runs under many schedules of its goroutines. Its hour takes no real time.
func ExampleTest() {
	faultline.Test(t, func(t *testing.T) {
		calls := 0
		load := sync.OnceFunc(func() {
			time.Sleep(time.Hour)
			calls++
		})
		var wg sync.WaitGroup
		wg.Go(load)
		wg.Go(load)
		wg.Wait()
		if calls != 1 {
			t.Errorf("it was loaded %d times", calls)
		}
	})
}
