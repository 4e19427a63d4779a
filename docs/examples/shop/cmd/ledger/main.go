// Command ledger stores orders, and hands them out to workers until their receipts are sent.
package main

import (
	"errors"
	"flag"
	"io"
	"io/fs"
	"log"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"github.com/hmdsefi/faultline/docs/examples/shop/internal/service"
)

var (
	listen = flag.String("listen", ":8081", "address to serve on")
	data   = flag.String("data", "/var/lib/ledger", "directory for the orders")
)

// ledger has the orders that still need a receipt, the oldest first.
type ledger struct {
	mu   sync.Mutex
	file string
	open []string
}

func main() {
	flag.Parse()
	l := &ledger{file: filepath.Join(*data, "orders")}
	if err := l.load(); err != nil {
		log.Fatal(err)
	}
	http.HandleFunc("POST /orders/{id}", func(_ http.ResponseWriter, r *http.Request) {
		l.update(func() { l.open = append(l.open, r.PathValue("id")) })
	})
	http.HandleFunc("POST /next", l.next)
	http.HandleFunc("POST /done/{id}", func(_ http.ResponseWriter, r *http.Request) {
		l.update(func() { l.open = slices.DeleteFunc(l.open, func(id string) bool { return id == r.PathValue("id") }) })
	})
	if err := service.Serve(*listen); err != nil {
		log.Fatal(err)
	}
}

// next answers with the oldest open order, or with nothing.
func (l *ledger) next(w http.ResponseWriter, _ *http.Request) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.open) > 0 {
		_, _ = io.WriteString(w, l.open[0]) // a worker that gets no answer asks again
	}
}

// update returns when a change is durable.
func (l *ledger) update(change func()) {
	l.mu.Lock()
	change()
	if err := l.save(); err != nil {
		log.Fatal(err) // the next process knows what the disk has
	}
	l.mu.Unlock()
}

func (l *ledger) load() error {
	text, err := os.ReadFile(l.file)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err == nil {
		l.open, err = decode(string(text))
	}
	return err
}

// save replaces the file in one step.
func (l *ledger) save() error {
	f, err := os.Create(l.file + ".new")
	if err != nil {
		return err
	}
	_, err = f.WriteString(encode(l.open))
	if err := errors.Join(err, f.Sync(), f.Close()); err != nil {
		return err
	}
	if err := os.Rename(f.Name(), l.file); err != nil {
		return err
	}
	dir, err := os.Open(*data)
	if err != nil {
		return err
	}
	return errors.Join(dir.Sync(), dir.Close())
}
