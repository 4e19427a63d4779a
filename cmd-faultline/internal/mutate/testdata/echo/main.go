// Echo is a command for the tests of mutate. It has a dependency, and a counter whose lock lets goroutines switch.
package main

import (
	"io"
	"net/http"
	"sync"

	"github.com/antithesishq/antithesis-sdk-go/assert"
	"github.com/spf13/pflag"
)

type meter struct {
	mu       sync.Mutex
	requests int
}

func (m *meter) count() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.requests++
}

func main() {
	greeting := pflag.String("greeting", "", "begins each response")
	pflag.Parse()
	var m meter
	_ = http.ListenAndServe(":8080", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		m.count()
		respond(w, *greeting+r.URL.Path)
	}))
}

func respond(w http.ResponseWriter, text string) {
	assert.Always(text != "", "the response has a text", nil)
	if len(text) == 1<<20 {
		assert.Reachable("a response is huge", nil)
	}
	w.Header().Set("Server", "echo")
	_, _ = io.WriteString(w, text)
}
