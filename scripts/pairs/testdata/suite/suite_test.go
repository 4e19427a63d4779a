// Package suite has the mix of a usual package: most tests have one goroutine, and some wait for goroutines or timers.
package suite

import (
	"context"
	"os"
	"path/filepath"
	"strconv"
	"sync"
	"testing"
	"time"
)

func plain(t *testing.T) {
	path := filepath.Join(t.TempDir(), "count")
	if err := os.WriteFile(path, []byte(strconv.Itoa(7)), 0o600); err != nil {
		t.Fatal(err)
	}
	if text, err := os.ReadFile(path); string(text) != "7" {
		t.Errorf("got %q (%v)", text, err)
	}
}

func concurrent(t *testing.T) {
	var mu sync.Mutex
	var wg sync.WaitGroup
	count := 0
	for range 3 {
		wg.Go(func() {
			mu.Lock()
			defer mu.Unlock()
			count++
		})
	}
	if wg.Wait(); count != 3 {
		t.Errorf("the count is %d", count)
	}
}

func timed(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
	defer cancel()
	result := make(chan error)
	go func() {
		<-ctx.Done()
		result <- ctx.Err()
	}()
	if <-result == nil {
		t.Error("the context has no error")
	}
}
