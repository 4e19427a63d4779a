// Command cards sells gift cards. It has two bugs.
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

var mu sync.Mutex // allows one writer at a time

func main() {
	http.HandleFunc("POST /cards/{owner}/top-up", add(100))
	http.HandleFunc("POST /cards/{owner}/pay", add(-30))
	http.HandleFunc("GET /cards/{owner}", show)
	http.HandleFunc("GET /healthz", func(http.ResponseWriter, *http.Request) {})
	log.Fatal(http.ListenAndServe(":8080", nil))
}

func add(amount int) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		owner := r.PathValue("owner")
		balances := load()
		if balances[owner]+amount < 0 {
			http.Error(w, "the balance is too low", http.StatusConflict)
			return
		}
		balances[owner] += amount
		if err := save(balances); err != nil {
			log.Fatal(err)
		}
	}
}

func show(w http.ResponseWriter, r *http.Request) {
	_ = json.NewEncoder(w).Encode(map[string]int{"balance": load()[r.PathValue("owner")]})
}

func load() map[string]int {
	balances := map[string]int{}
	data, err := os.ReadFile(file)
	if err == nil {
		err = json.Unmarshal(data, &balances)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		log.Fatal(err)
	}
	return balances
}

// save replaces the file in one step, so that a crash leaves the old file or the new file.
func save(balances map[string]int) error {
	mu.Lock()
	defer mu.Unlock()
	f, err := os.Create(file + ".new")
	if err != nil {
		return err
	}
	if err := errors.Join(json.NewEncoder(f).Encode(balances), f.Sync(), f.Close()); err != nil {
		return err
	}
	return os.Rename(file+".new", file)
}
