// Command cards sells gift cards. It has a bug.
package main

import (
	"encoding/json"
	"errors"
	"io/fs"
	"log"
	"net/http"
	"os"
	"sync"
)

const file = "cards.json"

var (
	mu       sync.Mutex
	balances = map[string]int{}
)

func main() {
	if err := load(); err != nil {
		log.Fatal(err)
	}
	http.HandleFunc("POST /cards/{owner}/top-up", add(100))
	http.HandleFunc("POST /cards/{owner}/pay", add(-30))
	http.HandleFunc("GET /cards/{owner}", show)
	http.HandleFunc("GET /healthz", func(http.ResponseWriter, *http.Request) {})
	log.Fatal(http.ListenAndServe(":8080", nil))
}

func add(amount int) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		owner := r.PathValue("owner")
		if balances[owner]+amount < 0 {
			http.Error(w, "the balance is too low", http.StatusConflict)
			return
		}
		balances[owner] += amount
		if err := save(); err != nil {
			log.Fatal(err)
		}
	}
}

func show(w http.ResponseWriter, r *http.Request) {
	mu.Lock()
	defer mu.Unlock()
	_ = json.NewEncoder(w).Encode(map[string]int{"balance": balances[r.PathValue("owner")]})
}

func load() error {
	data, err := os.ReadFile(file)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	return json.Unmarshal(data, &balances)
}

// save replaces the file in one step, so that a crash leaves the old file or the new file.
func save() error {
	f, err := os.Create(file + ".new")
	if err != nil {
		return err
	}
	if err := errors.Join(json.NewEncoder(f).Encode(balances), f.Sync(), f.Close()); err != nil {
		return err
	}
	return os.Rename(file+".new", file)
}
