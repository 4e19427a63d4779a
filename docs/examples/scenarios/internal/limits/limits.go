// Package limits has what protects the example services from load. None of it may raise a false alarm.
package limits

import (
	"net/http"
	"sync"
	"time"
)

// Rate refuses more than so many requests in a second with status 429.
func Rate(perSecond int, next http.Handler) http.Handler {
	var mu sync.Mutex
	var window time.Time
	var requests int
	admit := func() bool {
		mu.Lock()
		defer mu.Unlock()
		if time.Since(window) >= time.Second {
			window, requests = time.Now(), 0
		}
		requests++
		return requests <= perSecond
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !admit() {
			w.WriteHeader(http.StatusTooManyRequests)
			return
		}
		next.ServeHTTP(w, r)
	})
}

// Pool serves only so many requests at once. The other requests wait.
func Pool(size int, next http.Handler) http.Handler {
	slots := make(chan struct{}, size)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		select {
		case slots <- struct{}{}:
			defer func() { <-slots }()
			next.ServeHTTP(w, r)
		case <-r.Context().Done():
			w.WriteHeader(http.StatusServiceUnavailable)
		}
	})
}

// Cached returns a function that keeps the result of load for some time. Nothing clears it earlier.
func Cached[T any](lifetime time.Duration, load func() T) func() T {
	var mu sync.Mutex
	var expires time.Time
	var value T
	return func() T {
		mu.Lock()
		defer mu.Unlock()
		if !time.Now().Before(expires) {
			value, expires = load(), time.Now().Add(lifetime)
		}
		return value
	}
}
